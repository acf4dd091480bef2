package wire

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestProbesShareRepeatedLines(t *testing.T) {
	const common = "it's a \"long\" line with $x, `y`, \\ and * in it\n"
	probes := []string{"", "", "\n"}
	for i := range 20 {
		probes = append(probes, fmt.Sprintf("%d\n%s%d", i, common, i), fmt.Sprintf("%s'%d\nshort\n", common, i))
	}
	var b Batch
	for i, p := range probes {
		b.Define(i, sh.Script(p))
		fmt.Fprintf(&b.b, "printf '%%s|' \"$_P%d\"\n", i)
	}
	if n := strings.Count(b.b.String(), "line with"); n != 3 { // the first probe of each shape, and the variable
		t.Errorf("the common line is sent %d times", n)
	}
	got, err := exec.Command("sh", "-c", b.b.String()).Output()
	if want := strings.Join(probes, "|") + "|"; err != nil || string(got) != want {
		t.Errorf("the shell has %q, want %q: %v", got, want, err)
	}
}
