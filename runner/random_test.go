package runner_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// trial is a random play on three hosts behind a load balancer, where any step
// may fail once, or end the shell before or after it is done.
type trial struct {
	*lab
	flush, whole, elsewhere bool // drained on the load balancer
	serial                  recipes.Batches
	faults                  []string
	cancelAt                int // number of the event at which the run is interrupted; 0 is never
}

func newTrial(t *testing.T, seed uint64) *trial {
	rng := rand.New(rand.NewPCG(seed, 2))
	coin := func() bool { return rng.IntN(2) == 0 }
	x := &trial{lab: newLab(t, "a", "b", "c", "lb"), flush: coin(), whole: coin(), elsewhere: coin()}
	x.serial = recipes.Batches{recipes.Hosts(1 + rng.IntN(2))}
	steps := []string{"conf", "more", "register", "reload", "drain", "restart", "undrain", "gate"}
	for range 1 + rng.IntN(2) {
		what := []string{"fail", "before", "after"}[rng.IntN(3)]
		x.faults = append(x.faults, what+"-"+steps[rng.IntN(len(steps))]+"-"+x.host[rng.IntN(3)].Name)
	}
	if rng.IntN(3) == 0 {
		x.cancelAt = 1 + rng.IntN(25)
	}
	for _, fault := range x.faults {
		x.write("lb", fault, "")
	}
	for _, h := range x.host[:3] {
		x.write("lb", "drained-"+h.Name, "no\n")
		x.write(h.Name, "healthy", "yes\n")
	}
	return x
}

// step is a script with its faults, which writes down that it was done.
func (x *trial) step(name, host string, do sh.Script) sh.Script {
	at := func(what string) sh.Script { return sh.Word(x.path("lb", what+"-"+name+"-"+host)) }
	return sh.Lines(
		"if [ -e "+at("before")+" ]; then rm "+at("before")+"; kill -9 $$; exit 1; fi",
		"if [ -e "+at("fail")+" ]; then rm "+at("fail")+"; exit 1; fi",
		"echo "+sh.Word(name+"-"+host)+" >>"+sh.Word(x.path("lb", "log")),
		do,
		"if [ -e "+at("after")+" ]; then rm "+at("after")+"; kill -9 $$; exit 1; fi",
	)
}

func (x *trial) cell(step, host, path, want string) cell {
	return cell{Path: path, Want: want, Do: x.step(step, host, "echo "+sh.Word(want)+" >"+sh.Word(path))}
}

func (x *trial) stage() *recipes.Stage {
	return (&recipes.Play{}).Stage("s", x.host[:3], recipes.RoleFunc(func(h *recipes.Host) error {
		name, drained := h.Name, x.path("lb", "drained-"+h.Name)
		move := func(step, want string) tasks.Task {
			var t tasks.Task = called{step, x.cell(step, name, drained, want)}
			if x.elsewhere {
				t = recipes.Delegated{Host: x.host[3], Task: called{step + " " + name, t}}
			}
			return t
		}
		rolling := &recipes.Rolling{
			Name: "r", Serial: x.serial,
			Before: []tasks.Task{move("drain", "yes")},
			After:  []tasks.Task{move("undrain", "no")},
			Gate:   []tasks.Task{x.cell("gate", name, x.path(name, "healthy"), "yes")},
		}
		reload := h.Handler("reload", meeting{x.step("reload", name, "true")})
		restart := h.Handler("restart", meeting{x.step("restart", name, sh.Lines(
			"[ $(cat "+sh.Word(drained)+") = yes ]", "echo no >"+sh.Word(x.path(name, "healthy")),
		))})
		if x.whole {
			h.RollingUpdate(rolling)
		} else {
			restart.Rolling = rolling
		}
		h.DoThen(x.cell("conf", name, x.path(name, "conf"), "1"), reload, restart)
		if x.flush {
			h.Flush()
		}
		h.DoThen(x.cell("more", name, x.path(name, "more"), "1"), restart)
		h.Task(called{"register " + name, x.cell("register", name, x.path("lb", "registered-"+name), "1")}).On(x.host[3]).Notify(reload)
		return nil
	}))
}

// called is a task of another name.
type called struct {
	Name string
	tasks.Task
}

func (c called) String() string { return c.Name }

// After any failure or interruption in any play, one more run brings the hosts to the desired state.
// No host stays drained or unhealthy, and a change's handlers run after it. A further run has nothing
// to do.
func TestOneMoreRunAlwaysEndsTheWork(t *testing.T) {
	random := soak.Random(t)
	for range soak.Cases(3, 100) {
		seed := random.Uint64()
		x := newTrial(t, seed)
		ctx, cancel := context.WithCancel(t.Context())
		events := 0
		opts := runner.Options{Reporter: report.Func(func(e report.Event) {
			events++
			if events == x.cancelAt {
				cancel()
			}
		})}
		_, _ = x.apply(ctx, opts, playOf(x.stage()))
		cancel()
		for _, fault := range x.faults {
			_ = os.Remove(x.path("lb", fault)) // it may have happened
		}
		what := fmt.Sprintf("seed %d, %+v", seed, *x)
		first := x.read("lb", "log")
		if rec, _, err := x.run(false, x.stage()); err != nil {
			t.Errorf("%s: %v\n%s\nfirst %s\nthen %s", what, err, rec.results(), first, x.read("lb", "log"))
			continue
		}
		log := strings.Fields(x.read("lb", "log"))
		last := func(step string) int {
			i := len(log) - 1
			for i >= 0 && log[i] != step {
				i--
			}
			return i
		}
		for _, h := range []string{"a", "b", "c"} {
			state := x.read(h, "conf") + x.read(h, "more") + x.read("lb", "registered-"+h) + x.read("lb", "drained-"+h) + x.read(h, "healthy")
			if state != "1\n1\n1\nno\nyes\n" {
				t.Errorf("%s: host %s is %q", what, h, state)
			}
			changed := max(last("conf-"+h), last("more-"+h))
			if last("restart-"+h) < changed || last("reload-"+h) < max(last("conf-"+h), last("register-"+h)) {
				t.Errorf("%s: host %s: a pending handler was lost: %s", what, h, log)
			}
			allowed := 2 // the last may be repeated, if its host died before it was recorded
			if x.flush {
				allowed++
			}
			if n := len(slices.DeleteFunc(slices.Clone(log), func(s string) bool { return s != "restart-"+h })); n > allowed {
				t.Errorf("%s: host %s restarted %d times: %s", what, h, n, log)
			}
		}
		_, sum, err := x.run(false, x.stage())
		for _, h := range []string{"a", "b", "c"} {
			if c := sum.Hosts[h]; err != nil || c.Changed != 0 || c.Trips != 1 {
				t.Errorf("%s: once more: %v: host %s %+v", what, err, h, c)
			}
		}
	}
}
