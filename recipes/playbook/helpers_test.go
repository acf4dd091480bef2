package playbook_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// lab is a project with local hosts, each of which has the directory {{ dir }}.
type lab struct {
	*testing.T
	dir     string
	inv     *inventory.Inventory
	options runner.Options
	events  []report.Event     // of the last run
	watch   func(report.Event) // may be nil
	roles   []program.CompiledRole
}

func newLab(t *testing.T, hosts ...string) *lab {
	t.Parallel()
	return newSerialLab(t, hosts...)
}

// newSerialLab is for tests that change the environment, or become another user: that user's lock
// is outside the lab.
func newSerialLab(t *testing.T, hosts ...string) *lab {
	l := &lab{T: t, dir: t.TempDir()}
	var text string
	for _, host := range hosts {
		l.write(host+"/log", "")
		text += fmt.Sprintf("%s ansible_connection=local dir=%[2]s hrun_state=%[2]s/state\n", host, filepath.Join(l.dir, host))
	}
	l.write("hosts", text)
	if !slices.Contains(hosts, "localhost") { // otherwise all labs share its lock
		l.write("host_vars/localhost.yml", "hrun_state: "+strconv.Quote(filepath.Join(l.dir, "state")))
	}
	l.load()
	return l
}

func (l *lab) load() {
	l.Helper()
	var err error
	l.inv, err = inventory.Load(filepath.Join(l.dir, "hosts"))
	if err != nil {
		l.Fatal(err)
	}
}

func (l *lab) write(name, text string) string {
	l.Helper()
	path := filepath.Join(l.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		l.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		l.Fatal(err)
	}
	return path
}

// read returns the words of a file, or "" if it does not exist.
func (l *lab) read(name string) string {
	text, _ := os.ReadFile(filepath.Join(l.dir, name))
	return strings.Join(strings.Fields(string(text)), " ")
}

// play returns a playbook of one play on all hosts, without facts.
func (l *lab) play(body string) playbook.Playbook {
	body = strings.ReplaceAll(body, "\n", "\n  ")
	return playbook.Playbook{Files: []string{l.write("site.yml", "- hosts: all\n  gather_facts: false"+body+"\n")}}
}

func (l *lab) client() *runner.Client {
	l.events = nil
	options := l.options
	options.Reporter = report.Func(func(e report.Event) {
		l.events = append(l.events, e)
		if l.watch != nil {
			l.watch(e)
		}
	})
	return runner.New(l.inv, options)
}

func (l *lab) check(rs ...recipes.Recipe) runner.Result {
	l.Helper()
	result, err := l.client().Check(l.Context(), rs...)
	if err != nil {
		l.Fatalf("check: %v", err)
	}
	return result
}

func (l *lab) apply(rs ...recipes.Recipe) runner.Result {
	l.Helper()
	result, err := l.client().Apply(l.Context(), rs...)
	if err != nil {
		l.Fatalf("apply: %v", err)
	}
	return result
}

// fails applies the recipes, and expects an error that holds a text.
func (l *lab) fails(text string, rs ...recipes.Recipe) {
	l.Helper()
	if _, err := l.client().Apply(l.Context(), rs...); err == nil || !strings.Contains(err.Error(), text) {
		l.Fatalf("the error is %v, want one with %q", err, text)
	}
}

// results returns what the last run has reported for host a.
func (l *lab) results() string {
	var all []string
	for _, e := range l.events {
		if e.Kind == report.Task && e.Host == "a" {
			all = append(all, e.Task+"="+string(e.Result))
		}
	}
	return strings.Join(all, " ")
}

func (l *lab) expect(got, want string) {
	l.Helper()
	if got != want {
		l.Errorf("\ngot  %s\nwant %s", got, want)
	}
}

type recipe func(*recipes.Play) error

func (r recipe) Build(p *recipes.Play) error { return r(p) }
