package file_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/file"
)

// refused is what a text becomes that the task leaves alone.
const refused = "refused"

// read applies the setting to each text, and then runs the program, which gets their paths and prints
// a line for each. Each text comes with the expected line, or refused.
func read(t *testing.T, task file.Settings, texts [][2]string, program ...string) {
	t.Helper()
	dir := t.TempDir()
	var want []string
	for i, text := range texts {
		task.Path = filepath.Join(dir, strconv.Itoa(100+i))
		change, err := task.Plan("file 644 0:0 root:root\ntext\n" + text[0])
		if (err != nil) != (text[1] == refused) {
			t.Errorf("%q: %+v, %v", text[0], change, err)
		}
		if err != nil {
			continue
		}
		if !change.Empty() {
			text[0] = change.Steps[0].Want
		}
		if err := os.WriteFile(task.Path, []byte(text[0]), 0o600); err != nil {
			t.Fatal(err)
		}
		want = append(want, text[1])
		program = append(program, task.Path)
	}
	out, err := exec.Command(program[0], program[1:]...).CombinedOutput()
	if got := strings.Split(strings.TrimSpace(string(out)), "\n"); err != nil || !slices.Equal(got, want) {
		t.Errorf("%s reads %q, %v, want %q", program[0], got, err, want)
	}
}

func TestShellReadsSettings(t *testing.T) {
	read(t, file.Settings{Settings: []file.Setting{{Key: "PORT", Value: "2"}}}, [][2]string{
		{"PORT=1\n", "2"},
		{"NOTE=\"\nPORT=80 is open\n\"\nPORT=1\n", refused},
		{"NOTE=\"\nPORT=80 is open\n\"\nPORT=2\n", "2 PORT=80 is open"},
		{"NOTE=\"it's open\"\nPORT=1\n# don't\nLAST='x'\n", "2 it's open"},
		{"NOTE='\n[main]\n'\nPORT=1 # it's \"the\" port\n", "2 [main]"},
		{"NOTE=a\\\nPORT=5\nPORT=1\n", "2 aPORT=5"},
		{"if true; then\n  PORT=1\nfi\n", refused},
	}, "sh", "-c", `for f; do (. "$f"; echo "$PORT" $NOTE); done`, "sh")
}

func TestPythonReadsSettings(t *testing.T) {
	testenv.NeedPrograms(t, "python3")
	read(t, file.Settings{Uncomment: true, Settings: []file.Setting{{Section: "s", Key: "y", Value: "2"}}}, [][2]string{
		{"[s]\nx = it's\ny = 1\nz = don't\n", "2 it's"},
		{"[s]\nx = 1,\n  y = 3\ny = 4\n", refused},
		{"[s]\nx = 1,\n  3\ny = 4\n", "2 1, 3"},
		{"[s]\nx = 1,\n  3\n", "2 1, 3"},
		{"[s]\nx =\n  1\n  [r]\n# y = 1\n  3\n", "2 1 [r] 3"},
		{"[s]\ny = 2\n  3\n", refused},
		{"[s]\n  x = 1\n  y = 1\n", "2 1"},
		{"[r]\ny = 1\n", "2"},
		{"[s]\nx: a=b\ny: 1\n", "2 a=b"},
	}, "python3", "-c", `import configparser, sys
for name in sys.argv[1:]:
    c = configparser.ConfigParser()
    c.read(name)
    print(*c["s"]["y"].split(), *c["s"].get("x", "").split())`)
}

func TestSSHDReadsSettings(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "/usr/sbin/sshd", "ssh-keygen")
	key := t.TempDir() + "/host"
	if out, err := exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	read(t, file.Settings{
		Separator: " ", Heading: "^match[[:space:]]", IgnoreCase: true,
		Settings: []file.Setting{{Key: "PermitRootLogin", Value: "no"}},
	}, [][2]string{
		{"PermitRootLogin yes\n", "permitrootlogin no"},
		{"PermitRootLogin=yes\n", "permitrootlogin no"},
		{"permitrootlogin = yes\nPermitRootLogin no\n", "permitrootlogin no"},
		{"PermitRootLogin=no\n", "permitrootlogin no"},
		{"# \\\nPermitRootLogin yes\n", "permitrootlogin no"},
		{"UsePAM no\nMATCH User nobody\n  PermitRootLogin yes\n", "permitrootlogin no"},
	}, "unshare", "-m", "sh", "-c", `mount -t tmpfs none /run && mkdir /run/sshd && key=$1 && shift || exit
for f; do "$(command -v sshd)" -T -h "$key" -f "$f" | grep ^permitrootlogin; done`, "sh", key)
}
