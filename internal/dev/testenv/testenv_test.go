package testenv

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const report = `umask; date +%Z; echo "$LANG $LC_ALL $ANSIBLE_FORKS $https_proxy"; ! [ -e ~/.ansible.cfg ] || echo shared; echo "$GOCACHE"
for signal in HUP INT; do sh -c "kill -s $signal \$\$" 2>/dev/null; echo $?; done 2>/dev/null`

func TestMain(m *testing.M) {
	if os.Getenv("HRUN_TEST_ISOLATE") == "" {
		os.Exit(m.Run())
	}
	err := Isolate()
	if err == nil {
		cmd := exec.Command("sh", "-c", report)
		cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
		err = cmd.Run()
	}
	if err != nil {
		fmt.Println(err)
	}
}

func TestIsolateUndoesTheCallersSettings(t *testing.T) {
	home := t.TempDir()
	if err := os.WriteFile(filepath.Join(home, ".ansible.cfg"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-c", `umask 077; trap '' HUP INT; exec "$0"`, os.Args[0])
	cmd.Env = []string{
		"HRUN_TEST_ISOLATE=1", "HOME=" + home, "PATH=" + os.Getenv("PATH"), "TMPDIR=" + t.TempDir(), "GOCACHE=/cache/of/go",
		"XDG_CONFIG_HOME=" + os.DevNull, // or Go writes its telemetry while the directory is removed
		"LANG=de_DE.UTF-8", "LC_ALL=de_DE.UTF-8", "TZ=CET-1", "ANSIBLE_FORKS=1", "https_proxy=kept",
	}
	out, err := cmd.CombinedOutput()
	const want = "0022 UTC C.UTF-8 kept /cache/of/go 129 130"
	if got := strings.Join(strings.Fields(string(out)), " "); err != nil || got != want {
		t.Errorf("got %q and the error %v, want %q", got, err, want)
	}
}
