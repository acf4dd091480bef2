package runner_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// In these tests, a run reads the members of host a and adds bob to them. In between, another one may add alice.

const premiseChanged = "another run may have worked on the host since this one read it"

// members returns a lab with the hosts a and b. An earlier run has left its line in the lock of a.
func members(t *testing.T) *lab {
	l := newLab(t, "a", "b")
	l.setMembers("root")
	return l
}

func (l *lab) readMembers() sh.Script { return sh.Cmd("cat", l.path("a", "members")) }

// writeMembers returns a role without a probe, so that no guard can notice the other run.
func (l *lab) writeMembers(all string) recipes.Role {
	return asRole(func(h *recipes.Host) {
		h.Do(command.Run{Name: "write the members", Script: sh.Cmd("printf", "%s", all) + " >" + sh.Word(l.path("a", "members"))})
	})
}

func (l *lab) trySettingMembers(all string) error {
	_, err := l.apply(l.t.Context(), runner.Options{}, func(p *recipes.Play) error {
		p.Stage("set", l.host[:1], l.writeMembers(all))
		return nil
	})
	return err
}

// setMembers is a whole run.
func (l *lab) setMembers(all string) {
	err := l.trySettingMembers(all)
	if err != nil {
		l.t.Errorf("the other run: %v", err)
	}
}

// addBobByFact reads the members before it has a stage, and so without the lock. It calls meanwhile, which
// may be nil, when it first knows them.
func (l *lab) addBobByFact(meanwhile func()) recipe {
	var first sync.Once
	return func(p *recipes.Play) error {
		all, known := p.Fact(l.host[0], "members", l.readMembers())
		if !known {
			return nil
		}
		if meanwhile != nil {
			first.Do(meanwhile)
		}
		p.Stage("add", l.host[:1], l.writeMembers(all+"+bob"))
		return nil
	}
}

func (l *lab) expectMembers(want string, err error, refused bool) {
	l.t.Helper()
	if got := l.read("a", "members"); got != want || (err != nil) != refused || refused && !strings.Contains(err.Error(), premiseChanged) {
		l.t.Errorf("the members are %q, want %q; error: %v", got, want, err)
	}
}

func TestFactIsReadAgainAfterARunThatNobodyHasWaitedFor(t *testing.T) {
	t.Parallel()
	for name, newLab := range map[string]func(*testing.T) *lab{
		"on a host with a lock file": members,
		"on a new host": func(t *testing.T) *lab {
			l := newLab(t, "a")
			l.write("a", "members", "root")
			return l
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			_, err := l.apply(t.Context(), runner.Options{}, l.addBobByFact(func() { l.setMembers("root+alice") }))
			l.expectMembers("root+alice+bob", err, false)
		})
	}
}

func TestFactIsReadAgainAfterARunThatWasUnderway(t *testing.T) {
	t.Parallel()
	l := members(t)
	read, otherEnded, ended := make(chan struct{}), make(chan struct{}), make(chan error)
	l.while("a", func() {
		go func() {
			_, err := l.apply(t.Context(), runner.Options{}, l.addBobByFact(func() { close(read); <-otherEnded }))
			ended <- err
		}()
		<-read
		l.write("a", "members", "root+alice")
	})
	close(otherEnded)
	l.expectMembers("root+alice+bob", <-ended, false)
}

func TestFactIsReadAgainIfAnotherNameOfTheMachineIsLockedFirst(t *testing.T) {
	t.Parallel()
	l := members(t)
	l.host[1].Connection.State = l.host[0].Connection.State
	addAlice := sync.OnceFunc(func() { l.setMembers("root+alice") })
	_, err := l.apply(t.Context(), runner.Options{Forks: 1}, func(p *recipes.Play) error {
		all, known := p.Fact(l.host[1], "members", l.readMembers())
		if known {
			addAlice()
			p.Stage("first", l.host[:1], asRole(func(h *recipes.Host) { h.Do(l.word("a", "x", "1")) }))
			p.Stage("add", l.host[1:], l.writeMembers(all+"+bob"))
		}
		return nil
	})
	l.expectMembers("root+alice+bob", err, false)
}

func TestEarlierRunCostsNoSecondReading(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "members", "root")
	state := filepath.Join(l.dir, "state-a")
	line := fmt.Appendf(nil, "ann\tR\tR\t%[1]d\t%[1]d\n", os.Getpid()) // after a reboot, any process may have that ID
	err := errors.Join(os.MkdirAll(state, 0o700), os.WriteFile(filepath.Join(state, "lock"), line, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	summary, err := l.apply(t.Context(), runner.Options{}, l.addBobByFact(nil))
	if got := summary.Hosts["a"].Trips; err != nil || got != 3 {
		t.Errorf("%d round trips, want one each for the fact, the lock and the change: %v", got, err)
	}
}

func TestResultOfAReadOnlyStageIsConfirmed(t *testing.T) {
	t.Parallel()
	for other, want := range map[string]string{"root+alice": "root+alice", "root": "root+bob"} {
		t.Run("the other run writes "+other, func(t *testing.T) {
			l := members(t)
			otherRun := sync.OnceFunc(func() { l.setMembers(other) })
			_, err := l.apply(t.Context(), runner.Options{}, func(p *recipes.Play) error {
				all, known := readOn(p, l.host[0], l.readMembers())
				if known {
					otherRun()
					p.Stage("copy", l.host[1:], asRole(func(h *recipes.Host) { h.Do(l.word("b", "copy", all)) }))
					p.Stage("add", l.host[:1], l.writeMembers(all+"+bob"))
				}
				return nil
			})
			refused := other == want
			l.expectMembers(want, err, refused)
			if refused {
				l.expectNoFile("b", "copy")
			}
		})
	}
}

func TestFactOfASavedPlanIsConfirmed(t *testing.T) {
	t.Parallel()
	for other, want := range map[string]string{"root+alice": "root+alice", "root": "root+bob"} {
		t.Run("the other run writes "+other, func(t *testing.T) {
			l := members(t)
			destructive := func(p *recipes.Play) error {
				err := l.addBobByFact(nil)(p)
				for _, s := range p.Stages {
					s.Confirm = "replaces the members"
				}
				return err
			}
			// The question comes between the comparison with the plan and the run.
			client := l.client(runner.Options{Confirm: func(context.Context, []string) error { return l.trySettingMembers(other) }})
			saved, _, err := recipes.Must(client.Prepare(t.Context(), recipe(destructive))).Plan(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			_, err = recipes.Must(client.Prepare(t.Context(), recipe(destructive))).ApplyPlan(t.Context(), saved)
			l.expectMembers(want, err, other == want)
		})
	}
}

// threeStages reads and changes a, works on b, and then writes the members of a.
func (l *lab) threeStages(p *recipes.Play) error {
	all, known := p.Fact(l.host[0], "members", l.readMembers())
	if !known {
		return nil
	}
	if l.workOn(p, l.host[0], "on-a") && l.workOn(p, l.host[1], "on-b") {
		p.Stage("add", l.host[:1], l.writeMembers(all+"+bob"))
	}
	return nil
}

func TestHostStaysLockedUntilThePlayIsComplete(t *testing.T) {
	t.Parallel()
	l := members(t)
	var other error
	meanwhile := once(changed("cell on-b"), func() { other = l.trySettingMembers("root+alice") })
	_, err := l.apply(t.Context(), runner.Options{Reporter: report.Func(meanwhile)}, l.threeStages)
	l.expectMembers("root+bob", err, false)
	if !errors.As(other, new(*runner.LockedError)) {
		t.Errorf("the other run: %v", other)
	}
}

// killHolder ends the shell that has the lock of a, as a lost connection would.
func (l *lab) killHolder() {
	text, _ := os.ReadFile(filepath.Join(l.dir, "state-a", "lock"))
	fields := strings.Fields(string(text))
	pid, err := strconv.Atoi(fields[len(fields)-1])
	if err == nil {
		err = syscall.Kill(pid, syscall.SIGKILL)
	}
	if err != nil {
		l.t.Error(err)
	}
}

func TestFactIsConfirmedAfterALostConnection(t *testing.T) {
	t.Parallel()
	for other, want := range map[string]string{"root+alice": "root+alice", "root": "root+bob"} {
		t.Run("the other run writes "+other, func(t *testing.T) {
			l := members(t)
			opts := runner.Options{Reporter: report.Func(once(changed("cell x"), func() {
				l.killHolder()
				l.setMembers(other)
			}))}
			opts.Hurry(time.Millisecond)
			_, err := l.apply(t.Context(), opts, func(p *recipes.Play) error {
				all, known := p.Fact(l.host[0], "members", l.readMembers())
				if known {
					p.Stage("first", l.host[1:], asRole(func(h *recipes.Host) { h.Do(l.word("b", "x", "1")) }))
					p.Stage("add", l.host[:1], l.writeMembers(all+"+bob"))
				}
				return nil
			})
			l.expectMembers(want, err, other == want)
		})
	}
}

// readOn adds a read-only stage, and returns the result of its script.
func readOn(p *recipes.Play, host inventory.Host, script sh.Script) (output string, known bool) {
	var read recipes.Step
	p.Stage("read", []inventory.Host{host}, asRole(func(h *recipes.Host) {
		read = h.Task(command.Read{Name: "read", Script: script})
	})).SetReadOnly(true)
	result, known := p.Result(read)
	return result.Stdout, known
}

// workOn adds a stage that writes a file, and reports whether it has run.
func (l *lab) workOn(p *recipes.Play, host inventory.Host, file string) (done bool) {
	var write recipes.Step
	p.Stage("write "+file, []inventory.Host{host}, asRole(func(h *recipes.Host) { write = h.Task(l.word(h.Name, file, "1")) }))
	_, done = p.Result(write)
	return done
}

// varying prints something else each time.
const varying sh.Script = "od -An -N8 -tx1 /dev/urandom"

func TestOwnRunUnderAnotherNameIsNoOtherRun(t *testing.T) {
	t.Parallel()
	l := members(t)
	l.host[1].Connection.State = l.host[0].Connection.State
	l.succeeds(false, func(p *recipes.Play) error {
		if !l.workOn(p, l.host[0], "x") {
			return nil
		}
		_, known := readOn(p, l.host[1], varying)
		if known {
			l.workOn(p, l.host[1], "y")
		}
		return nil
	})
}

func TestResultOfADelegateIsConfirmed(t *testing.T) {
	t.Parallel()
	l := members(t)
	addAlice := sync.OnceFunc(func() { l.setMembers("root+alice") })
	_, err := l.apply(t.Context(), runner.Options{}, func(p *recipes.Play) error {
		var read recipes.Step
		p.Stage("read", l.host[1:], asRole(func(h *recipes.Host) {
			read = h.Task(command.Read{Name: "members", Script: l.readMembers()}).On(l.host[0])
		})).SetReadOnly(true)
		all, known := p.Result(read)
		if known {
			addAlice()
			p.Stage("add", l.host[:1], l.writeMembers(all.Stdout+"+bob"))
		}
		return nil
	})
	l.expectMembers("root+alice", err, true)
}

func TestFactOfAHostWithoutWorkIsReadAgainIfItWasInUse(t *testing.T) {
	t.Parallel()
	l := members(t)
	read, otherEnded, ended := make(chan struct{}), make(chan struct{}), make(chan error)
	awaitOther := sync.OnceFunc(func() { close(read); <-otherEnded })
	l.while("a", func() {
		go func() {
			_, err := l.apply(t.Context(), runner.Options{}, func(p *recipes.Play) error {
				all, known := p.Fact(l.host[0], "members", l.readMembers())
				if known {
					awaitOther()
					p.Stage("copy", l.host[1:], asRole(func(h *recipes.Host) { h.Do(l.word("b", "copy", all)) }))
				}
				return nil
			})
			ended <- err
		}()
		<-read
		l.write("a", "members", "root+alice")
	})
	close(otherEnded)
	err := <-ended
	if got := l.read("b", "copy"); err != nil || got != "root+alice\n" {
		t.Errorf("b has %q: %v", got, err)
	}
}

// The fact of a stays in doubt until it is confirmed, and each new reading of the other would differ.
func TestVaryingFactDoesNotRebuildThePlayForever(t *testing.T) {
	t.Parallel()
	l := members(t)
	interrupt := sync.OnceFunc(func() {
		l.killHolder()
		l.setMembers("root")
	})
	builds := 0
	l.succeeds(false, func(p *recipes.Play) error {
		builds++
		if builds > 100 {
			return errors.New("too many builds")
		}
		_, knowsMembers := p.Fact(l.host[0], "members", l.readMembers())
		_, knowsOther := p.Fact(l.host[1], "varying", varying)
		if !knowsMembers || !knowsOther || !l.workOn(p, l.host[0], "x") {
			return nil
		}
		interrupt()
		_, known := readOn(p, l.host[0], "echo up")
		if known {
			l.workOn(p, l.host[0], "y")
		}
		return nil
	})
}

func TestFactIsReadAgainAfterTheNextTurnOfTheSameShell(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b", "c")
	l.setMembers("root")
	waits, ended := make(chan struct{}), make(chan error, 1)
	go func() {
		afterFirstTurn := once(func(e report.Event) bool { return e.Result == report.Changed }, func() { close(waits) })
		_, err := l.apply(t.Context(), runner.Options{Reporter: report.Func(afterFirstTurn)}, func(p *recipes.Play) error {
			p.Stage("other", l.host[1:2], asRole(func(h *recipes.Host) {
				playbook.Task(h, fmt.Sprintf(`block:
  - {shell: "true", delegate_to: a}
  - {shell: "until [ -e %s ]; do sleep 0.02; done"}
  - {shell: "printf +alice >>%s", delegate_to: a}`, l.path("b", "go"), l.path("a", "members")))
			}))
			return nil
		})
		ended <- err
	}()
	<-waits
	finishOther := sync.OnceValue(func() error {
		l.write("b", "go", "")
		return <-ended
	})
	_, err := l.apply(t.Context(), runner.Options{}, func(p *recipes.Play) error {
		all, known := p.Fact(l.host[0], "members", l.readMembers())
		if !l.workOn(p, l.host[2], "x") || !known {
			return nil
		}
		p.Stage("add", l.host[:1], l.writeMembers(all+"+bob"))
		return finishOther()
	})
	l.expectMembers("root+alice+bob", err, false)
}

// With that lock, the run could only wait briefly for one that comes earlier in the order.
func TestLockThatIsOnlyKeptIsGivenBackBeforeAWait(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	err := l.afterWaiting(func(p *recipes.Play) error {
		if l.workOn(p, l.host[1], "x") {
			l.workOn(p, l.host[0], "y")
		}
		return nil
	}, func() {
		_, err := l.apply(t.Context(), runner.Options{}, func(p *recipes.Play) error {
			l.workOn(p, l.host[1], "other")
			return nil
		})
		if err != nil {
			t.Errorf("another run on b: %v", err)
		}
	})
	if err != nil {
		t.Error(err)
	}
}

// The two have different locks on one machine.
func TestControlNodeAndItsHostAreOneRun(t *testing.T) {
	t.Parallel()
	for name, readsOnControlNode := range map[string]bool{"reads on the control node": true, "reads on the host": false} {
		t.Run(name, func(t *testing.T) {
			l := members(t)
			for range 2 {
				l.succeeds(false, func(p *recipes.Play) error {
					control := recipes.ControlNode(p.Inventory)
					control.Connection.State = l.host[0].Connection.State
					_, known := readOn(p, map[bool]inventory.Host{true: control, false: l.host[0]}[readsOnControlNode], varying)
					if known {
						for _, h := range []inventory.Host{control, l.host[0]} {
							p.Stage("work on "+h.Name, []inventory.Host{h}, l.writeMembers("root"))
						}
					}
					return nil
				})
			}
		})
	}
}

// Such a result is reported while the round trip of the changes is still under way.
func TestResultThatIsReadBetweenChanges(t *testing.T) {
	t.Parallel()
	l := members(t)
	var got recipes.Result
	_, err := l.apply(t.Context(), runner.Options{}, func(p *recipes.Play) error {
		var read recipes.Step
		p.Stage("read", l.host[:1], asRole(func(h *recipes.Host) {
			h.Do(l.word("a", "before", "1"))
			read = h.Task(command.Read{Name: "members", Script: l.readMembers()})
			h.Do(l.word("a", "after", "1"))
		}))
		got, _ = p.Result(read)
		return nil
	})
	if err != nil || got.Stdout != "root" {
		t.Errorf("%+v: %v", got, err)
	}
}
