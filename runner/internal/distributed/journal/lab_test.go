package journal_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// lab has the hosts a1, b1, a2 and b2, in the queues a and b. Each is a directory.
type lab struct {
	t     *testing.T
	dir   string
	inv   *inventory.Inventory
	hosts []inventory.Host
	down  string // a host that cannot be reached
}

func newLab(t *testing.T) *lab {
	l := &lab{t: t, dir: t.TempDir()}
	var text strings.Builder
	for _, name := range []string{"a1", "b1", "a2", "b2"} {
		if err := os.Mkdir(l.path(name), 0o755); err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&text, "%s ansible_connection=local hrun_queue=%c hrun_state=%s home=%s\n", name, name[0], l.path("state", name), l.path(name))
	}
	l.write(text.String(), "hosts.ini")
	var err error
	l.inv, err = inventory.Load(l.path("hosts.ini"))
	if err != nil {
		t.Fatal(err)
	}
	l.hosts = l.inv.Hosts()
	return l
}

func (l *lab) path(names ...string) string { return filepath.Join(l.dir, filepath.Join(names...)) }

func (l *lab) write(text string, names ...string) {
	if err := os.WriteFile(l.path(names...), []byte(text), 0o644); err != nil {
		l.t.Fatal(err)
	}
}

// words returns the words of a file, which may be missing.
func (l *lab) words(names ...string) []string {
	text, _ := os.ReadFile(l.path(names...))
	return strings.Fields(string(text))
}

// files returns the content of the hosts' files and their pending handlers, by path. It omits
// the temporary files of killed scripts.
func (l *lab) files() map[string]string {
	all := map[string]string{}
	for _, pattern := range []string{"[ab][12]/[a-z]*", "order", "state/*/owed/to-*"} {
		paths, _ := filepath.Glob(l.path(pattern))
		for _, path := range paths {
			name := strings.TrimPrefix(path, l.dir)
			all[name] = strings.Join(l.words(name), " ")
			if strings.Contains(name, "/owed/") {
				all[name] = "pending"
			}
		}
	}
	return all
}

// word is a task: a file with a word in it.
type word struct{ Path, Want string }

func (w word) String() string   { return "word " + filepath.Base(w.Path) }
func (w word) Probe() sh.Script { return "[ ! -e " + sh.Word(w.Path) + " ] || cat " + sh.Word(w.Path) }

func (w word) Plan(got string) (c tasks.Change, err error) {
	c.Differ("word", strings.TrimSpace(got), w.Want, "echo "+sh.Word(w.Want)+" >"+sh.Word(w.Path))
	return c, nil
}

// command returns work that always runs. It adds its name to the host's log, and prints it.
func (l *lab) command(host, name string) command.Run {
	return command.Run{Name: name, Script: "echo " + sh.Word(name) + " | tee -a " + sh.Word(l.path(host, "log"))}
}

type recipe func(*recipes.Play) error

func (r recipe) Build(p *recipes.Play) error { return r(p) }

func role(f func(*recipes.Host)) recipes.RoleFunc {
	return func(h *recipes.Host) error { f(h); return nil }
}

// dialer reaches the hosts of a queue, or all.
type dialer struct{ queue, down string }

func (d dialer) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	if h.Name == d.down || !strings.HasPrefix(h.Name, d.queue) {
		return nil, fmt.Errorf("no route to %s", h.Name)
	}
	return local.Dialer{}.Dial(ctx, h)
}

// outcome is what a user sees of a run.
type outcome struct {
	Events map[string][]string // by host
	Counts map[string]report.Counts
	Errors []string
	Status int
	Lost   int // workers, as warnings say
}

// setup is a run, apart from its engine.
type setup struct {
	recipe  recipes.Recipe
	options runner.Options
	check   bool
}

func (l *lab) client(s setup, queue string, out report.Reporter) *runner.Client {
	o := s.options
	o.Reporter, o.Dialers = out, transport.ByKind{inventory.Local: dialer{queue, l.down}}
	return runner.New(l.inv, o)
}

// engine returns workers that reach only their own hosts.
func (l *lab) engine(s setup) *durabletest.Engine {
	e := &durabletest.Engine{Work: func(ctx context.Context, queue string) error {
		_, err := l.client(s, queue, nil).Apply(ctx, s.recipe)
		return err
	}}
	l.t.Cleanup(e.Wait)
	return e
}

// run does the run in this process, unless the context is that of an engine's client.
func (l *lab) run(ctx context.Context, s setup) outcome {
	o := outcome{Events: map[string][]string{}, Counts: map[string]report.Counts{}}
	var mu sync.Mutex
	c := l.client(s, "", report.Func(func(e report.Event) {
		mu.Lock()
		defer mu.Unlock()
		if e.WarningName == "worker-lost" {
			o.Lost++
		} else if e.Kind != report.Progress {
			text := fmt.Sprintf("%s %s: %s %s %v %s", e.Kind, e.Stage, e.Task, e.Result, e.Err, e.Warning)
			if e.Result == report.Waiting { // in one process the hosts are one machine, so the reason names none
				text = strings.Replace(text, " on a1 ", " ", 1)
			}
			o.Events[e.Host] = append(o.Events[e.Host], strings.ReplaceAll(text, l.dir, ""))
		}
	}))
	run := c.Apply
	if s.check {
		run = c.Check
	}
	result, err := run(ctx, s.recipe)
	for name, h := range result.Hosts {
		h.Trips = 0
		h.Provisional = 0 // local hosts are one machine in one process, but not on several workers
		o.Counts[name] = h.Counts
	}
	if all, ok := err.(*runner.RunError); ok {
		for _, err := range all.Errors {
			o.Errors = append(o.Errors, strings.ReplaceAll(err.Error(), l.dir, ""))
		}
	}
	slices.Sort(o.Errors)
	o.Status = runner.ExitCode(err)
	return o
}

func (o outcome) mentions(text string) bool {
	return strings.Contains(fmt.Sprint(slices.Collect(maps.Values(o.Events)), o.Errors), text)
}
