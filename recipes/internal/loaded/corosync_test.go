package loaded

import (
	"encoding/binary"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/testenv"
)

func TestOnlyAnotherKeyCountsAsNotLoaded(t *testing.T) {
	testenv.NeedPrograms(t, "perl")
	stack := func(key string, size int) string {
		b := make([]byte, 4096+size)
		copy(b[4096:], key)
		b = binary.NativeEndian.AppendUint32(b, uint32(len(key)))
		return string(binary.NativeEndian.AppendUint32(b, 3000))
	}
	// Files stand in for the process. A test can set only their modification times.
	program := strings.NewReplacer("/proc/", "./", "(stat)[10]", "(stat)[9]", "corosync-cmapctl", "echo = 3000; :").Replace(string(CorosyncKey))
	const script = `mkdir 1 && cat >1/mem && echo "$1" >1/maps && echo 1 >pid && touch -t 200001010000 pid && printf %s "$2" >key &&
LC_ALL=C perl -e "$3" key pid`
	key := strings.Repeat("k", 256)
	for name, c := range map[string]struct{ stack, want string }{
		"touched":        {stack(key, 4096), ""},
		"replaced":       {stack(strings.Repeat("o", 128), 4096), KeyNotLoaded},
		"shortened":      {stack(strings.Repeat("k", 4096), 4096), KeyNotLoaded},
		"unreadable":     {"", KeyUnknown},
		"no encryption":  {stack("", 4096), KeyUnknown},
		"larger buffer":  {stack(key, 8192), KeyUnknown},
		"smaller buffer": {stack(key, 2048), KeyUnknown},
	} {
		cmd := exec.Command("sh", "-c", script, "sh", fmt.Sprintf("0-%x rw-p [stack]", len(c.stack)), key, program)
		cmd.Dir, cmd.Stdin = t.TempDir(), strings.NewReader(c.stack)
		out, err := cmd.CombinedOutput()
		if err != nil || strings.TrimSpace(string(out)) != c.want {
			t.Errorf("%s: got %q, %v, want %q", name, out, err, c.want)
		}
	}
}
