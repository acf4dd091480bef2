package files

import (
	"os"
	"testing"
)

func TestRsyncStartsSSHExecutableOnTheControlNode(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	if err := os.WriteFile("my ssh", nil, 0o700); err != nil {
		t.Fatal(err)
	}
	for configured, want := range map[string]string{
		"": "ssh", "ssh -q": "ssh", "/nonexistent/ssh": "ssh", "wrapper": "wrapper", "./my ssh": dir + "/my ssh",
	} {
		if got, err := sshProgram(configured, false); got != want || err != nil {
			t.Errorf("%q: got %q, %v; want %q", configured, got, err, want)
		}
		if got, err := sshProgram(configured, true); got != "ssh" || err != nil {
			t.Errorf("%q on a delegate: got %q, %v", configured, got, err)
		}
	}
}
