package cli_test

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// fleet is a client and a worker for one local host. Each has its own copy of the project.
type fleet struct {
	*testing.T
	durabletest.Engine
	client, worker, host string // directories

	args    []string
	build   func(p *recipes.Play, written recipes.Step) error // ends the recipe; may be nil
	workers atomic.Int32                                      // that have started
}

func newFleet(t *testing.T, vars string) *fleet {
	f := &fleet{T: t, client: t.TempDir(), worker: t.TempDir(), host: t.TempDir()}
	for _, dir := range []string{f.client, f.worker} {
		hosts := "all: {hosts: {web: {ansible_connection: local, hrun_state: " + strconv.Quote(f.host+"/state") + ", " + vars + "}}}"
		if err := os.WriteFile(filepath.Join(dir, "hosts.yaml"), []byte(hosts), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	f.Work = func(ctx context.Context, _ string) error {
		f.workers.Add(1)
		if status, out := f.apply(ctx, f.worker); status != 0 {
			return errors.New(out)
		}
		return nil
	}
	t.Cleanup(f.Wait)
	return f
}

// site writes its token to a file.
type site struct {
	Token sh.Secret
	fleet *fleet
}

func (s site) Build(p *recipes.Play) error {
	var written recipes.Step
	p.Stage("write", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		written = h.Task(file.Content{Path: s.fleet.host + "/out", Body: "token=" + s.Token.Reveal()})
		return nil
	}))
	if s.fleet.build == nil {
		return nil
	}
	return s.fleet.build(p, written)
}

func (f *fleet) apply(ctx context.Context, dir string) (int, string) {
	return f.command(ctx, append([]string{"apply", "site", "-i", dir + "/hosts.yaml"}, f.args...)...)
}

func (f *fleet) command(ctx context.Context, args ...string) (int, string) {
	var out strings.Builder
	p := cli.Program{
		Name: "corp", Args: args, Getenv: func(name string) string { return map[string]string{"XDG_STATE_HOME": f.client}[name] },
		Stdout: &out, Stderr: &out, Recipes: []cli.Recipe{cli.Of("site", "", site{fleet: f})},
	}
	return p.Run(ctx), out.String()
}

func (f *fleet) written() string {
	text, _ := os.ReadFile(f.host + "/out")
	return string(text)
}

// starting returns the context of a client that calls start instead of the engine.
func (f *fleet) starting(ctx context.Context, start func(durable.Request) (durable.Run, error)) context.Context {
	return durable.WithClient(ctx, &durable.Client{ID: "rollout", Start: func(_ context.Context, r durable.Request) (durable.Run, error) { return start(r) }})
}

var errFault = errors.New("injected fault")

// unreadable is a run that can be neither read nor canceled. It calls next instead.
type unreadable struct{ next func(context.Context) error }

func (u unreadable) Next(ctx context.Context) (durable.Page, error) {
	return durable.Page{}, u.next(ctx)
}
func (unreadable) Cancel(context.Context) error { return errFault }

// losing returns the context of a client that loses track of its run.
func (f *fleet) losing(ctx context.Context, next func(context.Context) error) context.Context {
	return f.starting(ctx, func(r durable.Request) (durable.Run, error) {
		f.Start(r)
		return unreadable{next}, nil
	})
}

// stopping is like losing, but cancels the client with the cause.
func (f *fleet) stopping(cause error) context.Context {
	ctx, cancel := context.WithCancelCause(f.Context())
	return f.losing(ctx, func(ctx context.Context) error { cancel(cause); <-ctx.Done(); return ctx.Err() })
}

// dieAfterTheChange kills the first worker before it has recorded the result of its change.
func (f *fleet) dieAfterTheChange() {
	f.Dies = func(string, int) bool { return f.workers.Load() == 1 && f.written() != "" }
}

func failAfterTheChange(p *recipes.Play, written recipes.Step) error {
	if _, known := p.Result(written); known {
		return errFault
	}
	return nil
}

func TestHistoryOfAnUnknownOutcome(t *testing.T) {
	detach := func(f *fleet) context.Context {
		return f.starting(f.Context(), func(durable.Request) (durable.Run, error) { return nil, durable.ErrDetached })
	}
	const detached = `"result":"detached"`
	for name, c := range map[string]struct {
		prepare func(*fleet) context.Context
		result  string
	}{
		"--detach":                   {detach, detached},
		"the terminal closes":        {func(f *fleet) context.Context { return f.stopping(durable.ErrDetached) }, detached},
		"the run cannot be canceled": {func(f *fleet) context.Context { return f.stopping(nil) }, detached},
		"the journal cannot be read": {func(f *fleet) context.Context {
			return f.losing(f.Context(), func(context.Context) error { return errFault })
		}, detached},
		"the client detaches before the second pass": {func(f *fleet) context.Context {
			f.args = []string{"--assert-idempotent"}
			return f.stopping(durable.ErrDetached)
		}, detached},
		"a change is not reported": {func(f *fleet) context.Context {
			f.dieAfterTheChange()
			f.build = func(*recipes.Play, recipes.Step) error { return map[int32]error{2: errFault}[f.workers.Load()] }
			return f.Client(f.Context())
		}, `"result":"failed"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFleet(t, "")
			f.apply(c.prepare(f), f.client)
			f.Wait()
			_, listed := f.command(f.Context(), "log", "--host", "web", "--changed", "-o", "json")
			_, shown := f.command(f.Context(), "log", "last")
			if !strings.Contains(listed, c.result) || strings.Contains(strings.ToLower(shown), "no changes") {
				t.Errorf("want %s:\n%s%s", c.result, listed, shown)
			}
			if c.result == detached && (!strings.Contains(listed, `"distributed":"rollout"`) || !strings.Contains(shown, "Outcome unknown")) {
				t.Errorf("want the ID and no outcome:\n%s%s", listed, shown)
			}
		})
	}
	f := newFleet(t, "")
	f.args = []string{"-o", "junit"}
	if status, out := f.apply(detach(f), f.client); status != 0 || !strings.Contains(out, `skipped="1"`) {
		t.Errorf("exit status %d:\n%s", status, out)
	}
}

func TestHistoryNamesTheRunThatWasLeft(t *testing.T) {
	f := newFleet(t, "")
	f.apply(durable.WithClient(f.Context(), &durable.Client{
		ID:     "rollout",
		Start:  func(context.Context, durable.Request) (durable.Run, error) { return nil, durable.ErrDetached },
		Latest: func() string { return "rollout.check" },
	}), f.client)
	if _, shown := f.command(f.Context(), "log", "last"); !strings.Contains(shown, "attach rollout.check") {
		t.Errorf("want the ID of the preview:\n%s", shown)
	}
}

// Exit code 1 promises that nothing was changed.
func TestExitCodeOfARunThatEndsEarly(t *testing.T) {
	for name, c := range map[string]struct {
		status  int
		prepare func(*fleet) context.Context
	}{
		"a successor cannot build the play": {2, func(f *fleet) context.Context {
			f.dieAfterTheChange()
			builds := 0
			f.build = func(*recipes.Play, recipes.Step) error {
				if f.workers.Load() == 2 {
					builds++
					if builds == 2 { // it has joined the run by now
						return errFault
					}
				}
				return nil
			}
			return f.Client(f.Context())
		}},
		"a successor exits": {2, func(f *fleet) context.Context {
			f.dieAfterTheChange()
			f.build = func(*recipes.Play, recipes.Step) error { return map[int32]error{2: errFault}[f.workers.Load()] }
			return f.Client(f.Context())
		}},
		"the recipe fails after a change": {2, func(f *fleet) context.Context {
			f.build = failAfterTheChange
			return f.Client(f.Context())
		}},
		"the recipe fails after a change, without workers": {2, func(f *fleet) context.Context {
			f.build = failAfterTheChange
			return f.Context()
		}},
		"the journal cannot be read": {2, func(f *fleet) context.Context {
			return f.losing(f.Context(), func(context.Context) error { return errFault })
		}},
		"the run cannot be canceled": {2, func(f *fleet) context.Context { return f.stopping(nil) }},
		"the second pass cannot start": {2, func(f *fleet) context.Context {
			f.args = []string{"--assert-idempotent"}
			return f.starting(f.Context(), func(r durable.Request) (durable.Run, error) {
				if f.workers.Load() > 0 {
					return nil, errFault
				}
				return f.Start(r).Reader(), nil
			})
		}},
		"the worker of the second pass exits": {2, func(f *fleet) context.Context {
			f.args = []string{"--assert-idempotent"}
			f.build = func(*recipes.Play, recipes.Step) error { return map[int32]error{2: errFault}[f.workers.Load()] }
			return f.Client(f.Context())
		}},
		"the client detaches before the second pass": {2, func(f *fleet) context.Context {
			f.args = []string{"--assert-idempotent"}
			return f.stopping(durable.ErrDetached)
		}},

		"the run cannot start": {1, func(f *fleet) context.Context {
			return f.starting(f.Context(), func(durable.Request) (durable.Run, error) { return nil, errFault })
		}},
		"the first worker exits": {1, func(f *fleet) context.Context {
			f.build = func(*recipes.Play, recipes.Step) error { return map[int32]error{1: errFault}[f.workers.Load()] }
			return f.Client(f.Context())
		}},
		"the recipe fails after a fact": {1, func(f *fleet) context.Context {
			f.build = func(p *recipes.Play, _ recipes.Step) error {
				if _, known := facts.Kernel().On(p, p.Inventory.Hosts()[0]); known {
					return errFault
				}
				return nil
			}
			return f.Client(f.Context())
		}},
		"the journal of a check cannot be read": {1, func(f *fleet) context.Context {
			f.args = []string{"--check"}
			return f.losing(f.Context(), func(context.Context) error { return errFault })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFleet(t, "")
			status, out := f.apply(c.prepare(f), f.client)
			f.Wait()
			if changed := f.written() != ""; status != c.status || changed != (c.status != 1) {
				t.Errorf("exit status %d, want %d; changed: %t\n%s", status, c.status, changed, out)
			}
			if !strings.Contains(out, errFault.Error()) && !strings.Contains(out, "detached") {
				t.Errorf("the output lacks the cause:\n%s", out)
			}
		})
	}
}

func TestSecretsOfTheInventoryAreHandedOver(t *testing.T) {
	t.Parallel()
	f := newFleet(t, "site: {token: {secret: token}}, other: {secret: unused}, ansible_become_password: {secret: sudo}")
	store := func(dir string, names ...string) {
		for _, name := range names {
			if err := secrets.New(secrets.Beside(dir), false).Set(name, sh.NewSecret("value-of-"+name)); err != nil {
				t.Fatal(err)
			}
		}
	}
	store(f.client, "token", "unused", "sudo")
	f.args, f.build = []string{"--diff"}, func(p *recipes.Play, _ recipes.Step) error {
		h := p.Inventory.Hosts()[0]
		h.Connection.Become.Enabled = true
		_, err := h.WithPasswords()
		return err
	}
	var sent []string
	ctx := f.starting(t.Context(), func(r durable.Request) (durable.Run, error) {
		sent = slices.Sorted(maps.Keys(r.Secrets))
		return f.Start(r).Reader(), nil
	})
	if status, out := f.apply(ctx, f.client); status != 1 || !strings.Contains(out, `no secret "sudo"`) || !strings.Contains(out, `"hrun secret set"`) {
		t.Errorf("without the worker's password: exit status %d:\n%s", status, out)
	}
	store(f.worker, "sudo")
	status, out := f.apply(ctx, f.client)
	if status != 0 || f.written() != "token=value-of-token" || !strings.Contains(out, sh.Masked) || strings.Contains(out, "value-of") {
		t.Errorf("exit status %d, with %q:\n%s", status, f.written(), out)
	}
	if !slices.Equal(sent, []string{"token"}) {
		t.Errorf("the client has sent %q", sent)
	}
}

func TestWorkersAreNotAskedForWhatNeedsATerminal(t *testing.T) {
	for _, flag := range []string{"--step", "--ask-pass", "--ask-become-pass", "--ask-vault-pass", "--vault-id=prompt"} {
		f := newFleet(t, "")
		f.args = []string{flag}
		if status, out := f.apply(f.Client(t.Context()), f.client); status != 64 || !strings.Contains(out, "workers") || f.workers.Load() > 0 {
			t.Errorf("%s: exit status %d:\n%s", flag, status, out)
		}
	}
}

func TestASavedPlanIsNotGivenToWorkers(t *testing.T) {
	f := newFleet(t, "")
	var out strings.Builder
	run := func(ctx context.Context, args ...string) int {
		p := cli.Program{Args: args, Stdout: &out, Stderr: &out, Recipes: []cli.Recipe{cli.Of("site", "", site{fleet: f})}}
		return p.Run(ctx)
	}
	saved := f.client + "/the.plan"
	if run(t.Context(), "plan", "site", "-i", f.client+"/hosts.yaml", "-o", saved) != 0 {
		t.Fatal(out.String())
	}
	if status := run(f.Client(t.Context()), "apply", saved); status != 64 || !strings.Contains(out.String(), "a saved plan cannot be applied by workers") || f.written() != "" {
		t.Errorf("exit status %d:\n%s", status, &out)
	}
}
