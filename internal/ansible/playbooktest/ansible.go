package playbooktest

import (
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	udiff "github.com/aymanbagabas/go-udiff"
)

//go:embed recorder.py
var recorder []byte

// Record runs the cases with Debian 12's Ansible 2.14 and with a current release, and
// compares both with the recordings. With update, the first of them rewrites the recording.
//
// The current release is installed in the directory that HRUN_ANSIBLE names, or else
// micromamba installs it in the user's cache.
func Record(t *testing.T, cases []Case, update bool) {
	current := sync.OnceValues(InstallCurrent)
	each(t, cases, []string{"ansible-core", "python3-apt"}, func(t *testing.T, c Case, cs *containers) {
		write := update
		record := func(t *testing.T, release, dir, program string) {
			got := cs.workspace(t, c, release, dir).ansible(t, program)
			if write {
				c.write(t, got)
				write = false
			}
			if diff := udiff.Unified("recorded", release, readRecording(t, c).ran().String(), got.ran().String()); diff != "" {
				t.Errorf("Ansible does not do what is recorded:\n%s", diff)
			}
		}
		if !c.old {
			t.Run("current", func(t *testing.T) {
				dir, err := current()
				must(t, err)
				record(t, "current", dir, filepath.Join(dir, "bin/ansible-playbook"))
			})
		}
		if !c.current {
			t.Run("2.14", func(t *testing.T) { record(t, "2.14", "", "/usr/bin/ansible-playbook") })
		}
	})
}

// InstallCurrent returns the directory that has bin/ansible-playbook.
func InstallCurrent() (string, error) {
	if dir := os.Getenv("HRUN_ANSIBLE"); dir != "" {
		return filepath.EvalSymlinks(dir)
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, "hrun-ansible")
	if !exists(filepath.Join(dir, "bin/ansible-playbook")) {
		if out, err := exec.Command("micromamba", "create", "-y", "-p", dir, "-c", "conda-forge", "ansible").CombinedOutput(); err != nil {
			return "", errors.Join(errors.New("set HRUN_ANSIBLE to an environment with a current Ansible, or install micromamba so that the test can fetch one"), err, errors.New(string(out)))
		}
	}
	return filepath.EvalSymlinks(dir)
}

// ansible returns what the program reports for all runs of the case.
func (w workspace) ansible(t testing.TB, program string) (r recording) {
	t.Helper()
	must(t, os.MkdirAll(w.path("plugins"), 0o755))
	must(t, os.WriteFile(w.path("plugins/recorder.py"), recorder, 0o644))
	words := []string{
		"RECORDER_FILE=" + w.path("results"), "ANSIBLE_CALLBACK_PLUGINS=" + w.path("plugins"), "ANSIBLE_HOME=" + w.path("state"),
		fmt.Sprint("ANSIBLE_PIPELINING=", !w.c.hardened), // requiretty rules it out
		"ANSIBLE_DEPRECATION_WARNINGS=0", "ANSIBLE_DISPLAY_SKIPPED_HOSTS=0",
	}
	if !w.c.Container { // for these, Ansible ignores HOME
		words = append(words, "ANSIBLE_REMOTE_TEMP="+w.path("state/tmp"), "ANSIBLE_ASYNC_DIR="+w.path("state/async"))
	}
	if w.c.generated {
		words = append(words, "ANSIBLE_FORKS=1")
	}
	for name, value := range w.c.settings() {
		words = append(words, name+"="+value)
	}
	words = append(words, program)
	for _, file := range w.inventories() {
		words = append(words, "-i", file)
	}
	words = append(words, w.c.flags.words...)
	if len(w.c.flags.playbooks) == 0 {
		words = append(words, w.playbooks()...)
	}
	for i := range w.c.runs() {
		w.startRun(t, i+1)
		must(t, os.WriteFile(w.path("results"), nil, 0o644))
		out, err := w.command(t.Context(), words...).CombinedOutput()
		if (err != nil) != w.c.fails && !w.c.moved && !w.c.generated {
			t.Fatalf("run %d ended with the error %v, and the option fails is %t:\n%s", i+1, err, w.c.fails, out)
		}
		if strings.Contains(string(out), "Failure using method") {
			t.Fatalf("the recorder has failed:\n%s", out)
		}
		if testing.Verbose() {
			t.Logf("%s", out)
		}
		r = append(r, run{failed: err != nil, hosts: w.withFiles(t, w.results(t))})
	}
	return r
}

// results reads what the recorder has written.
func (w workspace) results(t testing.TB) map[string][]task {
	t.Helper()
	text, err := os.ReadFile(w.path("results"))
	must(t, err)
	hosts := map[string][]task{}
	for lines := json.NewDecoder(strings.NewReader(w.neutral(string(text)))); ; {
		var line struct {
			Host, Name, Status string
			Messages           []string
		}
		err := lines.Decode(&line)
		if err == io.EOF {
			return hosts
		}
		must(t, err)
		hosts[line.Host] = append(hosts[line.Host], task{oneLine(line.Name), line.Status, line.Messages})
	}
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
