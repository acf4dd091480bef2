package loaded

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"os/exec"
	"slices"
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

func TestOnlyTheListeningSocketsOfCorosyncArePrinted(t *testing.T) {
	testenv.NeedPrograms(t, "perl")
	row := func(address string, port, peer, inode int) string {
		words := ""
		for word := range slices.Chunk(netip.MustParseAddr(address).AsSlice(), 4) {
			words += fmt.Sprintf("%08X", binary.NativeEndian.Uint32(word))
		}
		return fmt.Sprintf("  12: %s:%04X %[1]s:%04[3]X 07 00000000:00000000 00:00000000 00000000     0        0 %d 2 0 0\n", words, port, peer, inode)
	}
	const heading = "   sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode ref pointer drops\n"
	udp := heading + row("10.0.0.1", 5405, 0, 71) + row("10.0.0.1", 40000, 53, 72) + row("10.0.0.1", 123, 0, 7)
	udp6 := heading + row("fd00::1", 5406, 0, 73)
	program := strings.ReplaceAll(string(CorosyncKey+CorosyncSockets), "/proc/", "./")
	const script = `mkdir -p 1/fd 1/net && echo "$1" >pid && printf %s "$2" >1/net/udp && printf %s "$3" >1/net/udp6 &&
for n in 71 72 73; do ln -s "socket:[$n]" 1/fd/$n; done && LC_ALL=C perl -e "$4" key pid`
	for pid, want := range map[string]string{"1": "udp 0a000001 5405\nudp fd000000000000000000000000000001 5406\n", "2": ""} {
		cmd := exec.Command("sh", "-c", script, "sh", pid, udp, udp6, program)
		cmd.Dir = t.TempDir()
		out, err := cmd.CombinedOutput()
		if err != nil || string(out) != want {
			t.Errorf("process %s: got %q, %v, want %q", pid, out, err, want)
		}
	}
}
