package simulation

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/engine"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// subject is a host that runs one role again and again.
type subject interface {
	run(t *rapid.T, nodes []*node, check bool) transcript
	fmt.Stringer // its state
}

// transcript is what a run has reported.
type transcript struct {
	results string
	failed  bool
	trips   int
}

func (tr *transcript) Report(e report.Event) {
	switch e.Kind {
	case report.Task:
		tr.results += fmt.Sprintf("%s %s: %s\n", e.ID, e.Task, e.Result)
		tr.failed = tr.failed || e.Result == report.Failed
	case report.Done:
		tr.trips = e.Summary.Hosts["host"].Trips
	}
}

// compare checks and applies a random role twice: with lookahead, without it, and on the model.
func compare(t *rapid.T, newSubject func(files map[string]string, noLookahead bool) subject) (trips, tripsWithout int) {
	g := generator{t: t}
	nodes := g.list(0, false, nil, new([]*node))
	files := map[string]string{"a": g.oneOf("1", "2"), "b": g.oneOf("1", "2"), "c": g.oneOf("1", "2")}
	want := &model{files: maps.Clone(files), due: map[*node]bool{}}
	with, without := newSubject(maps.Clone(files), false), newSubject(maps.Clone(files), true)
	for pass, check := range []bool{true, false, true, false} {
		fast, slow := with.run(t, nodes, check), without.run(t, nodes, check)
		if fast.results != slow.results {
			t.Fatalf("pass %d of\n%s\nwith lookahead:\n%s\nwithout:\n%s", pass, outline(nodes, ""), fast.results, slow.results)
		}
		if !check && want.apply(nodes) != fast.failed || with.String() != want.String() || without.String() != want.String() {
			t.Fatalf("pass %d of\n%s\n%s\nwith lookahead: %s\nwithout:        %s\nwant:           %s", pass, outline(nodes, ""), fast.results, with, without, want)
		}
		trips, tripsWithout = trips+fast.trips, tripsWithout+slow.trips
	}
	return trips, tripsWithout
}

func playOf(nodes []*node, host inventory.Host, dir string) (*recipes.Play, error) {
	inv, err := inventory.New(host)
	if err != nil {
		return nil, err
	}
	return recipes.Build(inv, nil, recipe(func(h *recipes.Host) error {
		return role(nodes, dir, h.Handler("log", logAction{dir}), map[*node]recipes.Step{})(h)
	}))
}

type recipe recipes.RoleFunc

func (r recipe) Build(p *recipes.Play) error { return p.On("all", recipes.RoleFunc(r)) }

type simulated struct {
	host        *memory
	noLookahead bool
}

func (s simulated) String() string { return describe(s.host.files, s.host.log) }

func (s simulated) run(t *rapid.T, nodes []*node, check bool) (tr transcript) {
	play, err := playOf(nodes, inventory.Host{Name: "host"}, "/none")
	if err == nil {
		err = run(context.Background(), play, s.host, converge.Config{Check: check, NoLookahead: s.noLookahead}, &tr)
	}
	if err != nil {
		t.Fatal(err)
	}
	return tr
}

func TestLookaheadChangesNoResultOnSimulatedHosts(t *testing.T) {
	limitChecks(t, soak.Cases(40, 1000))
	rapid.Check(t, func(t *rapid.T) {
		for range 10 {
			compare(t, func(files map[string]string, noLookahead bool) subject {
				return simulated{&memory{files: files, pending: map[sh.Script]bool{}}, noLookahead}
			})
		}
	})
}

type onShell struct {
	dir         string
	noLookahead bool
}

func (s onShell) String() string {
	read := func(name string) string {
		text, _ := os.ReadFile(filepath.Join(s.dir, name)) // the log may not exist yet
		return strings.TrimSpace(string(text))
	}
	return describe(map[string]string{"a": read("a"), "b": read("b"), "c": read("c")}, strings.Fields(read("log")))
}

func (s onShell) run(t *rapid.T, nodes []*node, check bool) (tr transcript) {
	host := inventory.Host{Name: "host", Connection: inventory.Connection{Kind: inventory.Local, State: filepath.Join(s.dir, "state")}}
	e := engine.Engine{Dialer: local.Dialer{}, Reporter: &tr, Check: check, NoLookahead: s.noLookahead}
	_, err := e.Apply(context.Background(), func(recipes.Facts) (*recipes.Play, error) { return playOf(nodes, host, s.dir) })
	if (err != nil) != tr.failed {
		t.Fatalf("error %v after\n%s", err, tr.results)
	}
	return tr
}

func TestLookaheadChangesNoResultOnRealShells(t *testing.T) {
	limitChecks(t, soak.Cases(15, 300))
	root := t.TempDir()
	var trips, tripsWithout int
	rapid.Check(t, func(t *rapid.T) {
		n, m := compare(t, func(files map[string]string, noLookahead bool) subject {
			dir, err := os.MkdirTemp(root, "")
			for name, value := range files {
				if err == nil {
					err = os.WriteFile(filepath.Join(dir, name), []byte(value+"\n"), 0o644)
				}
			}
			if err != nil {
				t.Fatal(err)
			}
			return onShell{dir, noLookahead}
		})
		trips, tripsWithout = trips+n, tripsWithout+m
	})
	t.Logf("%d round trips with lookahead, %d without", trips, tripsWithout)
	if trips >= tripsWithout {
		t.Error("lookahead has saved no round trips")
	}
}

// limitChecks sets the number of cases. The test must not be parallel, because the flag applies to all.
func limitChecks(t *testing.T, n int) {
	checks := flag.Lookup("rapid.checks").Value
	usual := checks.String()
	t.Cleanup(func() { _ = checks.Set(usual) })
	if err := checks.Set(strconv.Itoa(n)); err != nil {
		t.Fatal(err)
	}
}
