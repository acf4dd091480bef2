package ansibleplaybook_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/ansibleplaybook"
)

func TestMain(m *testing.M) {
	if name := filepath.Base(os.Args[0]); name == ansibleplaybook.Name || name == "hrun" {
		os.Exit(cli.Main())
	}
	os.Exit(m.Run())
}

// project is a copy of testdata/project, with a link to hrun in bin.
type project struct {
	*testing.T
	dir, program string
}

func newProject(t *testing.T) project {
	t.Parallel()
	return newSerialProject(t)
}

func newSerialProject(t *testing.T) project {
	p := project{T: t, dir: t.TempDir()}
	p.program = p.path("bin/" + ansibleplaybook.Name)
	self, err := os.Executable()
	p.must(err)
	p.must(os.CopyFS(p.dir, os.DirFS("testdata/project")))
	p.must(os.Mkdir(p.path("bin"), 0o755))
	p.must(os.Symlink(self, p.program))
	p.write("ansible.cfg", "[defaults]\ninventory = absent\n")
	p.write("group_vars/all.yml", "hrun_state: "+p.path("state")+"/{{ inventory_hostname }}\n")
	return p
}

func (p project) path(name string) string { return filepath.Join(p.dir, name) }

func (p project) must(err error) {
	p.Helper()
	if err != nil {
		p.Fatal(err)
	}
}

func (p project) write(name, text string) {
	p.must(os.MkdirAll(filepath.Dir(p.path(name)), 0o755))
	p.must(os.WriteFile(p.path(name), []byte(text), 0o600))
}

// read returns a file, or "" if there is none.
func (p project) read(name string) string {
	text, _ := os.ReadFile(p.path(name))
	return string(text)
}

// command returns a command line of sh, in which ansible-playbook is the project's program.
func (p project) command(line string) *exec.Cmd {
	cmd := exec.CommandContext(p.Context(), "sh", "-c", line)
	cmd.Dir = p.dir
	cmd.Env = []string{"PATH=" + filepath.Dir(p.program) + ":" + os.Getenv("PATH"), "HOME=" + p.dir, "LC_ALL=C.UTF-8", "ANSIBLE_REMOTE_TEMP=" + p.path("tmp")}
	cmd.Env = append(cmd.Env, "ANSIBLE_TIMEOUT=300") // for a busy machine
	return cmd
}

func (p project) run(line string) (stdout, stderr string, status int) {
	var out, said strings.Builder
	cmd := p.command(line)
	cmd.Stdout, cmd.Stderr = &out, &said
	if err := cmd.Run(); cmd.ProcessState == nil {
		p.Fatal(err)
	}
	return out.String(), said.String(), cmd.ProcessState.ExitCode()
}

// expect checks the exit code of a command line and parts of its output, which it returns.
func (p project) expect(line string, status int, parts ...string) string {
	p.Helper()
	stdout, stderr, got := p.run(line)
	out := stdout + stderr
	if got != status {
		p.Fatalf("%s exits with %d, want %d:\n%s", line, got, status, out)
	}
	for _, part := range parts {
		if !strings.Contains(out, part) {
			p.Errorf("%s does not print %q:\n%s", line, part, out)
		}
	}
	return out
}
