package loaded

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestOnlyAnotherKeyCountsAsNotLoaded(t *testing.T) {
	stack := func(key string, size int) []byte {
		b := make([]byte, 8192+size)
		copy(b[8192:], key)
		b = binary.NativeEndian.AppendUint32(b, uint32(len(key)))
		return binary.NativeEndian.AppendUint32(b, 3000)
	}
	key := strings.Repeat("\xfek\x00", 85)
	other := stack(strings.Repeat("o", 128), 4096)
	// What stat prints for the key, the pid file and the directory. A test cannot set these times.
	const changed, old, renamed, atStart = "9 1 255 5 5 2 1 1 0", "1 1 255 5 5 2 9 9 0", "1 1 255 5 5 2 9 1 0", "5 5 255 5 5 2 5 5 0"
	cases := map[string]struct {
		stack       []byte
		times, want string
	}{
		"touched":              {stack(key, 4096), changed, ""},
		"replaced":             {other, changed, KeyNotLoaded},
		"one bit":              {stack("\xff"+key[1:], 4096), changed, KeyNotLoaded},
		"shortened":            {stack(key+strings.Repeat("k", 4096-len(key)), 4096), changed, KeyNotLoaded},
		"unreadable":           {nil, changed, KeyUnknown},
		"no encryption":        {stack("", 4096), changed, KeyUnknown},
		"larger buffer":        {stack(key, 8192), changed, KeyUnknown},
		"smaller buffer":       {stack(key, 2048), changed, KeyUnknown},
		"older than the start": {other, old, ""},
		"directory put back":   {other, renamed, KeyNotLoaded},
		"clock set back":       {other, "7 7 255 99 99 2 1 1 0", KeyNotLoaded},
		"set back, same key":   {stack(key, 4096), "7 7 255 99 99 2 1 1 0", ""},
		"slow start":           {other, "7 7 255 9 9 2 1 1 0", ""},
		"written at the start": {nil, atStart, ""},
	}
	// Files stand in for the process.
	functions := sh.Script(strings.NewReplacer("/proc/$pid/", "", "/proc/stat", "system").Replace(string(CorosyncKey)))
	stat := strings.Repeat("0 ", 21) + "300\n"
	for _, kind := range taskstest.Kinds() {
		for name, c := range cases {
			h := taskstest.NewHost(t, kind, map[string]string{"corosync-cmapctl": "echo token = 3000"})
			for file, text := range map[string]string{"mem": string(c.stack), "maps": "0-11000 rw-p [stack]\n", "pid": "1\n", "key": key, "stat": stat, "system": "cpu 1 2\nbtime 2\n"} {
				if err := os.WriteFile(filepath.Join(h.Root, file), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			script := sh.Script(strings.Replace(string(functions), "exec stat", "echo "+c.times+"; :", 1))
			r := h.Run(script + `cd "$ROOT" && corosync_compare_key ./key pid && printf %s "$corosync_key_state"`)
			if r.Status != 0 || r.Stdout != c.want {
				t.Errorf("%s, %s: got %+v, want %q", kind, name, r, c.want)
			}
		}
	}
}
