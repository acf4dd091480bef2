//go:build lab && soak

package sidebyside_test

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

var update = flag.Bool("update", false, "rewrite the recordings")

func TestSoakHrun(t *testing.T) { compareHrun(t, cases(t)) }

func TestSoakAnsible(t *testing.T) {
	dir, err := playbooktest.InstallCurrent()
	must(t, err)
	h := newHost(t)
	for _, name := range cases(t) {
		t.Run(name, func(t *testing.T) {
			got, printed := h.run(t, name, filepath.Join(dir, "bin/ansible-playbook"), "-e", "tool=ansible")
			t.Log(printed)
			if *update {
				must(t, os.WriteFile(filepath.Join("testdata", name+".recorded"), []byte(got), 0o644))
			}
			if want := read(t, name+".recorded"); got != want {
				t.Errorf("Ansible (+) does not leave what is recorded (-):\n%s", labtest.Difference(want, got))
			}
		})
	}
}

func cases(t *testing.T) (names []string) {
	files, err := filepath.Glob("testdata/*.yml")
	must(t, err)
	for _, file := range files {
		names = append(names, strings.TrimSuffix(filepath.Base(file), ".yml"))
	}
	return names
}
