package doctest_test

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"testing/fstest"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A shell is the reader's terminal: its variables and working directory last from
// one command to the next.
type shell struct {
	home     string
	commands io.Writer
	statuses io.Reader
	ports    []string // pairs of a documented port and the one to use instead
}

// prepare builds hrun, and downloads what "go mod tidy" needs, since shells are offline.
func prepare(t *testing.T) (hrun string) {
	t.Helper()
	clone, err := filepath.Abs(clone)
	must(t, err)
	// Under sudo, mage is in the user's module cache, but not yet in root's.
	command(t, "go", "-C", clone, "mod", "download", "github.com/magefile/mage")
	command(t, "go", "-C", clone, "list", "-m", "all") // as go doc does
	for _, name := range pageNames(t) {
		// The README imports its recipe under this name.
		module := fstest.MapFS{"go.mod": {Data: fmt.Appendf(nil, "module example.com/hello\ngo 1.27\nreplace github.com/hrun-dev/hrun => %q\n", clone)}}
		for _, s := range readPage(t, name).steps {
			if strings.HasSuffix(s.file, ".go") {
				module[s.file] = &fstest.MapFile{Data: []byte(s.text)}
			}
		}
		if len(module) > 1 {
			dir := t.TempDir()
			must(t, os.CopyFS(dir, module))
			command(t, "go", "-C", dir, "mod", "tidy")
		}
	}
	return labtest.Binary(t)
}

// newHome returns a home directory with an SSH key and a built clone of hrun.
func newHome(t *testing.T, hrun string) string {
	t.Helper()
	home := t.TempDir()
	command(t, "sh", "testdata/home.sh", home, hrun, clone)
	return home
}

// newShell starts bash in home, through a wrapper such as nsenter if one is given.
func newShell(t *testing.T, home string, wrapper ...string) *shell {
	t.Helper()
	args := append(wrapper, "bash", "--norc", "-o", "pipefail")
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir, cmd.Stderr, cmd.SysProcAttr = home, os.Stderr, &syscall.SysProcAttr{Setsid: true}
	modules := command(t, "go", "env", "GOMODCACHE")
	cmd.Env = append(os.Environ(),
		"HOME="+home, "PATH="+home+"/hrun/bin:"+os.Getenv("PATH"),
		"XDG_CACHE_HOME=", "XDG_CONFIG_HOME=", "XDG_STATE_HOME=", "HRUN_HISTORY=", "HRUN_HISTORY_KEEP=", "SSH_AUTH_SOCK=", "HRUN_AGE_IDENTITY=", "HRUN_PROVIDER=", "VISUAL=sed -i s/typed/edited/",
		"GOCACHE="+command(t, "go", "env", "GOCACHE"), "GOMODCACHE="+modules, "GOPROXY=file://"+modules+"/cache/download",
		"GOSUMDB=off", "GOFLAGS="+os.Getenv("GOFLAGS")+" -trimpath -buildvcs=false -vet=off", "CGO_ENABLED=0",
	)
	commands, err := cmd.StdinPipe()
	must(t, err)
	statuses, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // with its background jobs
		_ = cmd.Wait()
	})
	return &shell{home: home, commands: commands, statuses: statuses}
}

// try runs a script. If the script asks for input, it gets a fixed text.
func (s *shell) try(t *testing.T, script string) (output string, status int) {
	t.Helper()
	log := filepath.Join(s.home, ".output")
	_, err := fmt.Fprintf(s.commands, "eval %s >%s 2>&1 < <(printf typed-by-the-reader); echo $?\n", sh.Quote(script), sh.Quote(log))
	must(t, err)
	if _, err := fmt.Fscanln(s.statuses, &status); err != nil {
		t.Fatalf("%s: the shell exited: %v", script, err)
	}
	return readFile(t, log), status
}

func (s *shell) run(t *testing.T, script string) string {
	t.Helper()
	output, status := s.try(t, script)
	if status != 0 {
		t.Fatalf("%s: exit %d\n%s", script, status, output)
	}
	return output
}

// follow does what a page or one of its sections says.
func (s *shell) follow(t *testing.T, part string) {
	t.Helper()
	for _, step := range readSteps(t, part) {
		if exemptionOf(step) != nil {
			continue
		}
		switch step.action {
		case run:
			s.check(t, step)
		case write:
			s.write(t, step.file, step.text)
		case merge:
			s.merge(t, step.file, step.text)
		}
	}
}

func (s *shell) check(t *testing.T, step step) {
	t.Helper()
	start := time.Now()
	output, status := s.try(t, strings.NewReplacer(s.ports...).Replace(step.text))
	t.Logf("%s (%.1fs) $ %s\n%s", step, time.Since(start).Seconds(), step.text, output)
	if status != step.status {
		t.Errorf("%s: unexpected exit %d, want %d", step, status, step.status)
	}
	for _, line := range step.output {
		if !hasLine(output, line) {
			t.Errorf("%s: the output lacks %q", step, line)
		}
	}
}

// hasLine ignores alignment, and lets "..." match any text.
func hasLine(output, line string) bool {
	pattern := regexp.QuoteMeta(strings.Join(strings.Fields(line), " "))
	pattern = strings.NewReplacer(" ", " +", `\.\.\.`, ".*").Replace(pattern)
	return regexp.MustCompile(`(?m)^ *` + pattern + ` *$`).MatchString(strings.ReplaceAll(output, "\t", " "))
}

func (s *shell) write(t *testing.T, file, text string) {
	t.Helper()
	s.run(t, "printf %s "+sh.Quote(text)+" >"+sh.Quote(file))
}

// merge adds the keys of a YAML snippet to a file.
func (s *shell) merge(t *testing.T, file, snippet string) {
	t.Helper()
	var into, from yaml.Node
	must(t, yaml.Unmarshal([]byte(s.run(t, "cat "+sh.Quote(file))), &into))
	must(t, yaml.Unmarshal([]byte(snippet), &from))
	mergeNodes(into.Content[0], from.Content[0])
	text, err := yaml.Marshal(&into)
	must(t, err)
	s.write(t, file, string(text))
}

func mergeNodes(into, from *yaml.Node) {
	if into.Kind != yaml.MappingNode || from.Kind != yaml.MappingNode {
		*into = *from
		return
	}
	values := map[string]*yaml.Node{}
	for i := 0; i < len(into.Content); i += 2 {
		values[into.Content[i].Value] = into.Content[i+1]
	}
	for i := 0; i < len(from.Content); i += 2 {
		if old := values[from.Content[i].Value]; old != nil {
			mergeNodes(old, from.Content[i+1])
		} else {
			into.Content = append(into.Content, from.Content[i:i+2]...)
		}
	}
}

func command(t *testing.T, name string, args ...string) string {
	t.Helper()
	output, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, args, err, output)
	}
	return strings.TrimSpace(string(output))
}
