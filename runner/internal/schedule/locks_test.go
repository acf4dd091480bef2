package schedule

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestHostsAreLockedFromTheStartUntilTheirLastStage(t *testing.T) {
	rule(t, "only those with work", func(r *trial) {
		r.stage("x", "ab")
		r.stageOf("no work", "ad", func(*recipes.Host) {})
		r.stage("y", "bc")
		r.wantDetails("a:lock b:lock c:lock | a:x b:x | a:unlock | b:y c:y", "")
	})
	rule(t, "a stage that is built later keeps its locks", func(r *trial) {
		r.on("c", hasDone("inspect"))
		r.stage("inspect", "c").SetReadOnly(true)
		r.stage("x", "ab")
		r.run(r.stage("y", "bcd"))
		r.equal("timeline", r.timeline(true), "a:lock b:lock | a:x b:x | a:unlock")
		r.equal("c is to be locked", r.hosts["c"].lock.Take, false)
		r.wantDetails("a:lock b:lock | a:x b:x | a:unlock | c:lock d:lock | b:y c:y d:y", "")
	})
	rule(t, "the host of a stage that runs once is locked with the others", func(r *trial) {
		r.stage("x", "a")
		r.stage("y", "bc").Once = true
		r.wantDetails("a:lock b:lock | a:x | a:unlock | b:y", "")
	})
	rule(t, "a check contacts no host before its stage", func(r *trial) {
		r.config.Check = true
		r.on("ab", down)
		r.stage("x", "a")
		r.stage("y", "b")
		r.wantDetails("a:down | b:down", "a unreachable, b unreachable")
	})
	rule(t, "a standby is locked when it takes over", func(r *trial) {
		r.on("a", down)
		r.stage("x", "abc").Once = true
		r.wantDetails("a:down | b:lock | b:x", "a unreachable")
	})
	rule(t, "a delegate is locked too", func(r *trial) {
		r.stageOf("x", "a", func(h *recipes.Host) {
			h.Do(task{"x"})
			h.Task(task{"y"}).On(named("b")[0])
		})
		r.wantDetails("a:lock b:lock | a:x | b:y", "")
	})
	for readOnly, want := range map[bool]string{false: "", true: "lab"} {
		rule(t, fmt.Sprint("work outside a scope needs the whole machine, unless read-only: ", readOnly), func(r *trial) {
			r.stage("x", "a").Hosts[0].Connection.Scope = "lab"
			r.stage("y", "a").SetReadOnly(readOnly)
			r.run()
			r.equal("scope", r.hosts["a"].lock.Scope, want)
		})
	}
}

func TestLoadBalancerIsLockedOnlyIfAHostMayNeedIt(t *testing.T) {
	for name, c := range map[string]struct {
		setUp              func(*trial)
		timeline, outcomes string
	}{
		"nothing differs": {func(r *trial) { r.on("a", hasDone("update")) }, "a:lock", ""},
		"a host differs":  {func(*trial) {}, "a:lock | b:lock | a:x | b:drain | a:update", ""},
		"a host is busy":  {func(r *trial) { r.on("a", busyFor(time.Second), hasDone("update")) }, "a:busy | b:lock | b:unlock | a:lock | b:lock", ""},
		"it is busy":      {func(r *trial) { r.on("b", busyFor(time.Hour)) }, "a:lock | b:busy | a:unlock | a:lock | b:busy | a:unlock", "a stopped by the lock of b, b locked"},
	} {
		rule(t, name, func(r *trial) {
			c.setUp(r)
			r.hosts["a"].done["x"] = r.hosts["a"].done["update"]
			r.stage("x", "a")
			r.rolling("a", recipes.Rolling{Before: []tasks.Task{recipes.Delegated{Host: named("b")[0], Task: task{"drain"}}}})
			r.wantDetails(c.timeline, c.outcomes)
		})
	}
}

func TestConflictMakesTheRunTakeAllLocksInOrder(t *testing.T) {
	rule(t, "the order is that of the machines", func(r *trial) {
		r.on("a", isMachine("z"))
		r.on("c", busyFor(2*time.Second))
		r.on("d", down)
		r.stage("unreached", "d") // beside a change, it might be dialed again
		r.stage("x", "abc")
		r.wantDetails("a:lock b:lock c:busy d:down | a:unlock b:unlock | b:lock | c:lock | a:lock | a:x b:x c:x", "d unreachable")
	})
	rule(t, "without one of them, nothing is changed", func(r *trial) {
		r.on("b", busyFor(4*time.Second))
		delegate := func(h *recipes.Host) { h.Task(task{"delegated"}).On(named("b")[0]) }
		r.stage("x", "ac")
		r.stageOf("delegated", "a", delegate)
		r.stage("y", "b")
		r.stage("z", "b")
		r.stageOf("delegated again", "a", delegate)
		r.wantDetails("a:lock b:busy c:lock | a:unlock c:unlock | a:lock | b:busy | a:unlock", "a stopped by the lock of b, b locked, c stopped by the lock of b")
		locked := slices.IndexFunc(r.events, func(e report.Event) bool { return e.Locked })
		r.equal("stage of the failure", r.events[locked].Stage, "y")
	})
	for busy, want := range map[time.Duration]string{59 * time.Second: "", 61 * time.Second: "a stopped by the lock of b, b locked"} {
		rule(t, "all locks share one minute, with one that is busy for "+busy.String(), func(r *trial) {
			r.LockWait = time.Minute
			r.on("a", busyFor(30*time.Second))
			r.on("b", busyFor(busy))
			r.stage("x", "ab")
			r.run()
			r.equal("outcomes", r.outcomes(), want)
		})
	}
	rule(t, "a canceled run does not start over", func(r *trial) {
		time.AfterFunc(time.Millisecond*3/2, r.cancel)
		r.config.Forks = 1
		r.on("a", busyFor(time.Hour))
		r.stage("x", "ab")
		r.wantDetails("a:busy | b:lock", "")
	})
	rule(t, "a canceled wait is no conflict", func(r *trial) {
		r.LockWait = time.Minute
		time.AfterFunc(15*time.Second, r.cancel)
		r.on("b", busyFor(time.Hour))
		r.stage("x", "ab")
		r.want("", "")
	})
	rule(t, "after a change, it keeps its locks and waits only for later ones", func(r *trial) {
		r.LockWait = time.Minute
		r.on("a", busyFor(3*time.Second))
		r.on("bd", busyFor(12*time.Second))
		r.stage("x", "c")
		r.run(r.stage("y", "abcd"))
		r.wantDetails("c:lock | c:x | a:busy b:busy d:busy | a:lock | b:busy | d:lock | a:y c:y d:y", "b locked")
	})
}

// action is what a handler does.
type action string

func (a action) Do() sh.Script { return sh.Script(a) }
func (action) Paid() sh.Script { return "" }

func TestNamesOfOneMachineMustAgreeOnTheirHandlers(t *testing.T) {
	for name, c := range map[string]struct {
		machines, handlers, actions string // a letter for each host
		want                        string
	}{
		"different actions":  {"mmnn", "hhhh", "xyzz", "b failed"},
		"the first one wins": {"mmmm", "hhhh", "xyxy", "b failed, d failed"},
		"different handlers": {"mmmm", "ghij", "wxyz", ""},
		"different machines": {"klmn", "hhhh", "wxyz", ""},
		"unknown machines":   {"    ", "hhhh", "wxyz", ""},
	} {
		rule(t, name, func(r *trial) {
			r.stageOf("x", "abcd", func(h *recipes.Host) {
				i := strings.Index("abcd", h.Name)
				r.on(h.Name, isMachine(strings.TrimSpace(c.machines[i:i+1])))
				h.DoThen(task{"x"}, h.Handler(c.handlers[i:i+1], action(c.actions[i:i+1])))
			})
			r.run()
			r.equal("outcomes", r.outcomes(), c.want)
		})
	}
}
