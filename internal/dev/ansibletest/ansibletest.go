// Package ansibletest runs Python scripts that use Ansible as a library. Ansible starts
// slowly, so a test sends all its cases to one process.
package ansibletest

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// Ask runs a script with the request as JSON on its standard input, and decodes its output
// into answer. Any error fails the test.
func Ask(t *testing.T, script string, request, answer any) {
	t.Helper()
	testenv.NeedPrograms(t, "ansible-inventory")
	program, err := exec.LookPath("ansible-inventory")
	if err != nil {
		t.Fatalf("this test compares with ansible-core: %v", err)
	}
	text, err := os.ReadFile(program)
	if err != nil {
		t.Fatal(err)
	}
	first, _, _ := strings.Cut(string(text), "\n")
	python := strings.Fields(strings.TrimPrefix(first, "#!")) // the one that Ansible is installed for
	input, err := json.Marshal(request)
	if err != nil {
		t.Fatal(err)
	}
	home := t.TempDir()
	cmd := exec.CommandContext(t.Context(), python[0], append(python[1:], script)...)
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + home, "ANSIBLE_HOME=" + home, "ANSIBLE_LOCAL_TEMP=" + home,
		"LC_ALL=C.UTF-8", "PYTHONDONTWRITEBYTECODE=1", "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED=1",
	}
	var warnings strings.Builder
	cmd.Stdin, cmd.Stderr = bytes.NewReader(input), &warnings
	output, err := cmd.Output()
	if err == nil {
		err = json.Unmarshal(output, answer)
	}
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, warnings.String())
	}
}
