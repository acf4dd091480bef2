package journal_test

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const (
	differs    = "does other work than the client would"
	unverified = "the workers' play is not verified"
)

// copyOf returns the queue whose copy of the project a build reads, or "client".
func copyOf(p *recipes.Play) string {
	w := durable.WorkerOf(p.Context())
	if w == nil {
		return "client"
	}
	return w.Queue
}

// release is what a copy of the project ships.
type release func(p *recipes.Play) string

// oldOn returns a release that is out of date in some queues.
func oldOn(queues string) release {
	return func(p *recipes.Play) string {
		if len(copyOf(p)) == 1 && strings.Contains(queues, copyOf(p)) {
			return "old"
		}
		return "new"
	}
}

func (l *lab) afterAFact(r release) setup {
	answer := facts.Fact[string]{Name: "answer", Probe: "echo yes", Parse: func(printed string) (string, error) { return printed, nil }}
	return stages(func(p *recipes.Play) {
		p.Stage("ship", l.hosts, role(func(h *recipes.Host) {
			_, known := answer.Of(h)
			if known {
				h.Do(word{l.path(h.Name, "release"), r(p)})
			}
		}))
	})
}

func (l *lab) afterAResult(r release) setup {
	return stages(func(p *recipes.Play) {
		var step recipes.Step
		p.Stage("ask", l.hosts, role(func(h *recipes.Host) { step = h.Task(command.Read{Name: "ask", Script: "echo yes"}) }))
		_, known := p.Result(step)
		if known {
			p.Stage("ship", l.hosts, role(func(h *recipes.Host) { h.Do(word{l.path(h.Name, "release"), r(p)}) }))
		}
	})
}

func (l *lab) inAfter(r release) setup {
	return stages(func(p *recipes.Play) {
		p.Stage("ship", l.hosts, role(func(h *recipes.Host) {
			h.After(h.Task(command.Read{Name: "ask", Script: "echo yes"}), func(h *recipes.Host, _ recipes.Result) error {
				h.Do(word{l.path(h.Name, "release"), r(p)})
				return nil
			})
		}))
	})
}

func (l *lab) distribute(s setup) outcome { return l.run(l.engine(s).Client(l.t.Context()), s) }

func (l *lab) addVariables(lines string) {
	text, err := os.ReadFile(l.path("hosts.ini"))
	if err != nil {
		l.t.Fatal(err)
	}
	l.write(string(text)+"[all:vars]\n"+lines, "hosts.ini")
	l.inv = recipes.Must(inventory.Load(l.path("hosts.ini")))
	l.hosts = l.inv.Hosts()
}

func TestClientFindsWorkersWithAnOldCopy(t *testing.T) {
	for name, shape := range map[string]func(*lab, release) setup{"fact": (*lab).afterAFact, "result": (*lab).afterAResult, "After": (*lab).inAfter} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t)
			l.addVariables("hrun_strict_recipes=true\n")
			got := l.distribute(shape(l, oldOn("")))
			if got.Status != 0 || got.mentions("warning") || l.files()["/b2/release"] != "new" {
				t.Errorf("with current workers: %+v", got)
			}
			got = l.distribute(shape(l, oldOn("ab")))
			if got.Status == 0 || !got.mentions("queue a "+differs) || !got.mentions("queue b "+differs) {
				t.Errorf("with old workers: %+v", got)
			}
		})
	}
}

func TestOnlyTheOldWorkerIsNamed(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	got := l.distribute(l.inAfter(oldOn("b")))
	if got.Status != 0 || got.mentions("queue a "+differs) || !got.mentions("queue b "+differs) {
		t.Errorf("got %+v", got)
	}
}

func TestADifferenceCanBeAccepted(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.addVariables("hrun_strict_recipes=true\nhrun_accept_warnings=['worker-differs']\n")
	got := l.distribute(l.afterAFact(oldOn("ab")))
	if got.Status != 0 || got.mentions(differs) {
		t.Errorf("got %+v", got)
	}
}

func TestAVaryingPlayIsNoProofOfAnOldCopy(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.addVariables("hrun_strict_recipes=true\n")
	got := l.distribute(l.inAfter(func(*recipes.Play) string { return rand.Text() }))
	if got.Status != 0 || got.mentions(differs) || !got.mentions(unverified+", since it differs in each build") {
		t.Errorf("got %+v", got)
	}
}

func TestAFileThatTheRunMakesIsNoProofOfAnOldCopy(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	ship := l.afterAFact(oldOn("ab"))
	s := setup{recipe: recipe(func(p *recipes.Play) error {
		p.Stage("build", l.hosts[:1], role(func(h *recipes.Host) { h.Do(command.Read{Name: "build", Script: "true"}) }))
		return ship.recipe.Build(p)
	})}
	got := l.distribute(s)
	if got.Status != 0 || got.mentions(differs) || !got.mentions(unverified) {
		t.Errorf("got %+v", got)
	}
}

func TestComparisonCreatesNoSecret(t *testing.T) {
	for _, commandLine := range []bool{false, true} {
		l := newLab(t)
		own, workers := secrets.New(l.path("client"), false), secrets.New(l.path("workers"), false)
		password := recipes.Must(workers.Password("db"))
		s := l.afterAFact(func(p *recipes.Play) string { return p.Password("db").Reveal() })
		s.options = runner.Options{Secrets: own, CommandLine: commandLine}
		e := l.engine(s)
		e.Work = func(ctx context.Context, queue string) error {
			theirs := setup{options: runner.Options{Secrets: secrets.New(l.path("workers"), false)}}
			_, err := l.client(theirs, queue, nil).Apply(ctx, s.recipe)
			return err
		}
		got := l.run(e.Client(t.Context()), s)
		if !commandLine { // a second job takes the store over
			ctx, c := e.Client(t.Context()), l.client(s, "", nil)
			first := recipes.Must(c.Prepare(ctx, s.recipe))
			recipes.Must(c.Prepare(ctx, s.recipe))
			recipes.Must(first.Apply(ctx))
		}
		_, err := own.Get("db")
		if got.Status != 0 || !got.mentions(`secret "db" does not exist`) || !errors.Is(err, fs.ErrNotExist) || l.files()["/a1/release"] != password.Reveal() {
			t.Errorf("the client's store: %v; the run: %+v", err, got)
		}

		recipes.Must(own.Password("db"))
		got = l.run(e.Client(t.Context()), s)
		if !got.mentions(differs) {
			t.Errorf("with another password: %+v", got)
		}
	}
}

func TestADetachedRunSaysThatItIsNotVerified(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	detaching := durable.WithClient(t.Context(), &durable.Client{
		Start: func(context.Context, durable.Request) (durable.Run, error) { return nil, durable.ErrDetached },
	})
	for want, s := range map[bool]setup{true: l.afterAFact(oldOn("")), false: l.held()} {
		warned := false
		s.options.Warn = func(w error) { warned = warned || strings.Contains(w.Error(), "[worker-unverified]") }
		_, err := l.client(s, "", nil).Apply(detaching, s.recipe)
		if !errors.Is(err, durable.ErrDetached) || warned != want {
			t.Errorf("got %v and a warning: %t, want %t", err, warned, want)
		}
	}
}

func TestAFileThatOnlyOneQueueGetsIsADoubt(t *testing.T) {
	for host, warns := range map[int]bool{2: false, 1: true} { // a2 and b1
		l := newLab(t)
		l.write("old", "page")
		got := l.distribute(stages(func(p *recipes.Play) {
			p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, role(func(h *recipes.Host) {
				h.Do(command.Run{Name: "render", Script: "printf new >" + sh.Word(l.path("page"))})
			}))
			p.Stage("ship", l.hosts[host:host+1], role(func(h *recipes.Host) {
				h.After(h.Task(command.Read{Name: "ask", Script: "true"}), func(h *recipes.Host, _ recipes.Result) error {
					page, err := os.ReadFile(l.path("page"))
					h.Do(word{l.path(h.Name, "page"), string(page)})
					return err
				})
			}))
		}))
		if got.mentions("stage build has run only on the worker of queue a") != warns {
			t.Errorf("for %s: %+v", l.hosts[host].Name, got)
		}
	}
}

func TestComparisonUsesTheSecretsThatACheckHasMadeUp(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	ship := l.afterAFact(func(p *recipes.Play) string { return p.Password("db").Reveal() })
	s := setup{check: true, options: runner.Options{CommandLine: true}, recipe: recipe(func(p *recipes.Play) error {
		p.Password("db")
		return ship.recipe.Build(p)
	})}
	got := l.distribute(s)
	if got.Status != 0 || got.mentions("warning") {
		t.Errorf("got %+v", got)
	}
}

// collector keeps a result, and uses it in a later stage.
type collector struct {
	hosts   []inventory.Host
	version string
}

func (c *collector) Build(p *recipes.Play) error {
	var step recipes.Step
	p.Stage("ask", c.hosts, role(func(h *recipes.Host) {
		step = h.Task(command.Read{Name: "ask", Script: "echo 2"})
		h.After(step, func(_ *recipes.Host, r recipes.Result) error {
			c.version = cmp.Or(r.Stdout, c.version)
			return nil
		})
	}))
	_, known := p.Result(step)
	if !known {
		return nil
	}
	p.Stage("use", c.hosts, role(func(h *recipes.Host) {
		h.After(h.Task(command.Read{Name: "wait", Script: "true"}), func(h *recipes.Host, _ recipes.Result) error {
			h.Do(command.Read{Name: "use", Script: sh.Cmd("echo", c.version)})
			return nil
		})
	}))
	return nil
}

// runEach gives the client and each worker a recipe of its own, as separate processes have.
func (l *lab) runEach(newRecipe func() recipes.Recipe, o runner.Options) outcome {
	s := setup{recipe: newRecipe(), options: o}
	e := l.engine(s)
	e.Work = func(ctx context.Context, queue string) error {
		_, err := l.client(s, queue, nil).Apply(ctx, newRecipe())
		return err
	}
	return l.run(e.Client(l.t.Context()), s)
}

func TestAKeptResultIsNoProofOfAnOldCopy(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	got := l.runEach(func() recipes.Recipe { return &collector{hosts: []inventory.Host{l.hosts[0], l.hosts[2]}} }, runner.Options{})
	if got.Status != 0 || got.mentions(differs) || !got.mentions("what a function of After has kept") {
		t.Errorf("got %+v", got)
	}
}

// peers collects facts in a field that a task of a destructive stage holds.
type peers struct {
	l    *lab
	seen map[string]string
}

type peersFile struct {
	word
	Peers map[string]string
}

func (r *peers) Build(p *recipes.Play) error {
	p.Stage("ask", r.l.hosts, role(func(h *recipes.Host) {
		address, known := h.Fact("address", "echo 1")
		if known {
			r.seen[h.Name] = address
		}
	}))
	list := peersFile{word{r.l.path("a1", "peers"), "listed"}, r.seen}
	p.Stage("list", r.l.hosts[:1], role(func(h *recipes.Host) { h.Do(list) })).Confirm = "all data"
	return nil
}

func TestComparisonLeavesTheClientsRecipeAsItIs(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	agrees := runner.Options{Confirm: func(context.Context, []string) error { return nil }}
	got := l.runEach(func() recipes.Recipe { return &peers{l, map[string]string{}} }, agrees)
	if got.Status != 0 || l.files()["/a1/peers"] != "listed" {
		t.Errorf("got %+v", got)
	}
}
