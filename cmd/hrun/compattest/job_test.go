//go:build lab

package compattest

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

const clone = "../../.."

func TestMain(m *testing.M) { testenv.Main(m) }

// job unpacks its files. Its commands run in ROOT/project, and write below ROOT/work.
type job func(testing.TB) (root string, commands []string)

// jobs returns all of them, by AREA/NAME.
func jobs(t *testing.T) map[string]job {
	all := map[string]job{}
	isLocal := func(c playbooktest.Case) bool { return !c.Container && !c.Soak }
	for _, c := range playbooktest.Load(t, clone+"/internal/ansible/testdata", isLocal) {
		all[c.Area+"/"+c.Name] = c.Commands
	}
	archives, err := filepath.Glob("testdata/jobs/*.txtar")
	must(t, err)
	for _, path := range archives {
		name := "jobs/" + strings.TrimSuffix(filepath.Base(path), ".txtar")
		all[name] = func(t testing.TB) (string, []string) { return unpack(t, path) }
	}
	return all
}

func unpack(t testing.TB, path string) (root string, commands []string) {
	archive, err := txtar.ParseFile(path)
	must(t, err)
	root = t.TempDir()
	must(t, os.Mkdir(root+"/home", 0o755))
	hosts := ""
	for _, host := range []string{"web1", "web2"} {
		must(t, os.MkdirAll(root+"/work/"+host, 0o755))
		hosts += fmt.Sprintf("%s ansible_connection=local dir=%s/work/%[1]s hrun_state=%s/state/%[1]s\n", host, root)
	}
	archive.Files = append(archive.Files, txtar.File{Name: "hosts", Data: []byte(hosts)})
	must(t, txtar.Write(archive, root+"/project"))
	for line := range strings.Lines(string(archive.Comment)) {
		if line != "\n" && !strings.HasPrefix(line, "#") {
			commands = append(commands, line)
		}
	}
	return root, commands
}

// compile returns a directory with the commands of the hrun in source.
func compile(t *testing.T, source string) string {
	bin := t.TempDir()
	program, err := filepath.Abs("testdata/program/main.go")
	must(t, err)
	for name, pkg := range map[string]string{"hrun": "./cmd/hrun", "program": program} {
		build := exec.CommandContext(t.Context(), "go", "build", "-C", source, "-trimpath", "-buildvcs=false", "-o", bin+"/"+name, pkg)
		build.Env = append(os.Environ(), "CGO_ENABLED=0")
		out, err := build.CombinedOutput()
		if err != nil {
			t.Fatalf("compiling %s: %v\n%s", name, err, out)
		}
	}
	must(t, os.Symlink("hrun", bin+"/ansible-playbook"))
	return bin
}

// run carries out the job with the commands in bin.
func (j job) run(t *testing.T, bin string) outcome {
	root, commands := j(t)
	neutral := strings.NewReplacer(root, "/ROOT").Replace
	o := outcome{"input": digest(neutral(encode(commands)) + encode(files(t, root+"/project", neutral)))}
	for i, line := range commands {
		var stderr strings.Builder
		cmd := exec.CommandContext(t.Context(), "sh", "-c", line)
		cmd.Dir = root + "/project"
		cmd.Env = []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin:" + bin, "BIN=" + bin, "HOME=" + root + "/home", "USER=root", "LANG=C.UTF-8", "TZ=UTC"}
		cmd.Stderr = &stderr
		stdout, err := cmd.Output()
		if cmd.ProcessState == nil {
			t.Fatal(err)
		}
		t.Logf("%d: %s\n%s", i+1, strings.TrimSpace(line), &stderr)
		o[fmt.Sprint(i+1, " exit")] = cmd.ProcessState.ExitCode()
		o.addOutput(i+1, neutral(string(stdout)))
	}
	for name, file := range files(t, root+"/work", neutral) {
		o["file "+encode(name)] = file
	}
	return o
}

// files describes everything below a directory.
func files(t *testing.T, dir string, neutral func(string) string) map[string]map[string]any {
	all := map[string]map[string]any{}
	must(t, filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err != nil || path == dir {
			return err
		}
		file := map[string]any{"mode": info.Mode().String()}
		all[neutral(strings.TrimPrefix(path, dir+"/"))] = file
		switch info.Mode().Type() {
		case fs.ModeSymlink:
			target, err := os.Readlink(path)
			file["target"] = neutral(target)
			return err
		case 0:
			content, err := os.ReadFile(path)
			file["content"] = shorten(neutral(string(content)))
			return err
		}
		return nil
	}))
	return all
}

func shorten(content string) string {
	if len(content) > 400 || !utf8.ValidString(content) {
		return digest(content)
	}
	return content
}

func digest(text string) string { return fmt.Sprintf("sha256:%.8x", sha256.Sum256([]byte(text))) }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
