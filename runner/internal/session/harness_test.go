package session

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// trial is a session to a [fakeHost], on the clock of package synctest. Its dial timeout is five seconds.
type trial struct {
	*Session
	t      *testing.T
	fake   *fakeHost
	ctx    context.Context
	cancel context.CancelFunc
	began  time.Time
	events []report.Event
	err    error // of the last batch
}

// rule runs a subtest with a new trial. Closing the session must then leave nothing open.
func rule(t *testing.T, name string, test func(*trial)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			r := &trial{t: t, fake: &fakeHost{boot: "boot1"}, began: time.Now()}
			r.ctx, r.cancel = context.WithCancel(t.Context())
			m := NewManager(Config{Dialer: r.fake, Events: &event.Emitter{Reporter: r}, DialTimeout: 5 * time.Second, ID: "this-run"})
			defer m.Close()
			r.Session = m.Session(web(""))
			test(r)
			r.Close()
			time.Sleep(time.Hour)
			r.fake.update(func() { r.equal("connections and shells left open", r.fake.open, 0) })
		})
	})
}

func (r *trial) Report(e report.Event) { r.events = append(r.events, e) }

// web returns the host. It becomes the user, unless that is empty.
func web(user string) inventory.Host {
	return inventory.Host{Name: "web", Connection: inventory.Connection{Become: inventory.Become{Enabled: user != "", User: user}}}
}

// task is one whose probe is a [command].
type task string

func (t task) String() string                  { return string(t) }
func (t task) Probe() sh.Script                { return command(string(t)) }
func (task) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

// login returns that of a task of a playbook, which becomes the user unless that is empty.
func login(user string) *program.Login { return &program.Login{Become: web(user).Connection.Become} }

func probe(id int, text string) Probe { return Probe{ID: id, Task: task(text)} }

// as makes it the probe of a task of a playbook; see [login].
func (p Probe) as(user string) Probe {
	p.Step = &program.Step{Task: p.Task, Login: login(user)}
	return p
}

func (p Probe) ahead() Probe {
	p.Ahead = true
	return p
}

func probes(all ...Probe) Batch { return Batch{Probes: all} }

func scripts(texts ...string) (b Batch) {
	for _, text := range texts {
		b.Scripts = append(b.Scripts, Script{Body: command(text)})
	}
	return b
}

func change(text string) tasks.Change {
	return tasks.Change{Always: true, Steps: []tasks.Step{{Field: "state", Do: command(text)}}}
}

// chain returns a batch that runs the text of each probe as a change, which no probe follows.
func chain(all ...Probe) Batch {
	b := probes(all...)
	for _, p := range all {
		b.Chain = append(b.Chain, Link{ID: p.ID, Change: change(p.Task.String()), Login: p.login()})
	}
	return b
}

func restart() []program.Marker { return []program.Marker{{Name: "restart"}} }

// notifying makes the last link of a chain notify a handler.
func notifying(b Batch) Batch {
	b.Chain[len(b.Chain)-1].Notify = restart()
	return b
}

// send connects, prepares the links and runs a batch. It describes the results, and then the error.
func (r *trial) send(b Batch) string {
	var parts []string
	r.err = r.Connect(r.ctx, 1)
	for i := 0; i < len(b.Chain) && r.err == nil; i++ {
		r.err = r.Prepare(r.ctx, &b.Chain[i], func(string) {})
	}
	if r.err == nil {
		r.err = r.Do(r.ctx, b, func(got Result) {
			text := strings.TrimSpace(fmt.Sprint(got.Kind, " ", got.ID, " ", got.Stdout))
			if got.Err != nil {
				text += " (" + got.Err.Error() + ")"
			}
			parts = append(parts, text)
		})
	}
	synctest.Wait()
	if r.err != nil {
		parts = append(parts, show(r.err))
	}
	return strings.Join(parts, ", ")
}

func show(err error) string {
	host, ofHost := errors.AsType[*fault.HostError](err)
	switch {
	case err == nil:
		return ""
	case ofHost && host.Lost:
		return "lost: " + host.Err.Error()
	case ofHost:
		return "unreachable: " + host.Err.Error()
	}
	return err.Error()
}

// given runs a batch that must succeed, and empties the log.
func (r *trial) given(b Batch) {
	r.t.Helper()
	r.send(b)
	r.equal("error", r.err, nil)
	r.fake.log = nil
}

// want runs a batch, and compares its results and the host's log.
func (r *trial) want(b Batch, results, log string) {
	r.t.Helper()
	r.equal("results", r.send(b), results)
	r.wantLog(log)
}

// wantLog compares the host's log, and empties it.
func (r *trial) wantLog(want string) {
	r.t.Helper()
	synctest.Wait()
	r.equal("log", strings.Join(r.fake.log, ", "), want)
	r.fake.log = nil
}

// wantSent compares how often a shell has been sent a text.
func (r *trial) wantSent(shell int, text string, times int) {
	r.t.Helper()
	r.equal(fmt.Sprintf("times that shell %d got %q", shell, text), strings.Count(r.fake.shells[shell-1].program.String(), text), times)
}

// wantElapsed compares the whole seconds since the trial began.
func (r *trial) wantElapsed(seconds int) {
	r.t.Helper()
	r.equal("seconds", int(time.Since(r.began).Seconds()), seconds)
}

func (r *trial) wantWarnings(want ...string) {
	r.t.Helper()
	var got []string
	for _, e := range r.events {
		if e.Kind == report.Warning {
			got = append(got, e.Warning)
		}
	}
	r.equal("warnings", got, want)
}

func (r *trial) equal(what string, got, want any) {
	r.t.Helper()
	equal(r.t, what, got, want)
}

func equal(t *testing.T, what string, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s:\n got %+v\nwant %+v", what, got, want)
	}
}

var (
	errDown    = errors.New("no route")
	errRefused = &transport.BecomeError{User: "bob", Reason: transport.NotAllowed}
)

const (
	crashed = "lost: the shell exited unexpectedly"
	gone    = "lost: the connection broke, and reconnecting failed"
)
