package converge_test

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
)

// lab is the hosts of a scenario, and what has been seen of them.
type lab struct {
	test    *testing.T
	began   time.Time
	cancel  func()   // the run
	several bool     // the scenario names its hosts
	initial []string // the markers of each host
	worker  *worker  // the latest of a distributed run

	mu        sync.Mutex
	incidents incidents // that are still to come
	machines  map[string]*machine
	sessions  []*memorySession
	log       []trip
	links     map[string]session.Link // the last one that was sent for each title
	events    []report.Event
}

// machine is the state of one host.
type machine struct {
	settings map[string]string         // one that is missing is "old"
	markers  map[string]program.Marker // by name, followed by "@root" in the account of root
}

type trip struct {
	at   time.Time
	text string
}

func newLab(t *testing.T, s scenario) *lab {
	l := &lab{
		test: t, began: time.Now(), several: s.hosts != "",
		incidents: incidents{}, machines: map[string]*machine{}, links: map[string]session.Link{},
	}
	maps.Copy(l.incidents, s.on)
	if s.left != "" {
		l.initial = strings.Split(s.left, ", ")
	}
	return l
}

func (l *lab) open(in inventory.Host) converge.Session {
	l.mu.Lock()
	defer l.mu.Unlock()
	m := l.machines[in.Name]
	if m == nil {
		m = &machine{settings: map[string]string{}, markers: map[string]program.Marker{}}
		for _, key := range l.initial {
			m.markers[key] = program.Marker{Name: strings.TrimSuffix(key, "@root")}
		}
		l.machines[in.Name] = m
	}
	s := &memorySession{lab: l, machine: m, host: in}
	l.sessions = append(l.sessions, s)
	return s
}

func (l *lab) Report(e report.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.events = append(l.events, e)
}

// label returns the prefix of what concerns a host. The only host with work needs none.
func (l *lab) label(host string) string {
	if host == "web1" && !l.several {
		return ""
	}
	return host + ": "
}

// roundTrips lists them in the order in which they began, with "&" between simultaneous ones.
func (l *lab) roundTrips() string {
	slices.SortFunc(l.log, func(a, b trip) int { return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.text, b.text)) })
	var all strings.Builder
	for i, t := range l.log {
		switch {
		case i == 0:
		case t.at.Equal(l.log[i-1].at):
			all.WriteString(" & ")
		default:
			all.WriteString(" | ")
		}
		all.WriteString(t.text)
	}
	return all.String()
}

func (l *lab) markers() string {
	var all []string
	for host, m := range l.machines {
		for key := range m.markers {
			all = append(all, l.label(host)+key)
		}
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

// incidents says what happens the first times that a host does something; after that, it works. A key is
// an action as in [scenario.trips], or "verify TASK", "connect", or "send" for any round trip. It may
// start with the name of a host or with "root", as in "web2: apply a".
type incidents map[string][]incident

// An incident makes one action go differently.
type incident func(*action)

// action is a script or an attempt to connect.
type action struct {
	session.Result
	session  *memorySession
	timeout  time.Duration
	noEffect bool
	breaks   error // ends the shell
}

// next returns the incident for the first of the keys that has one left.
func (l *lab) next(keys ...string) incident {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, key := range keys {
		if due := l.incidents[key]; len(due) > 0 {
			l.incidents[key] = due[1:]
			return due[0]
		}
	}
	return works
}

func times(n int, i incident) []incident { return slices.Repeat([]incident{i}, n) }
func always(i incident) []incident       { return times(100, i) }

func both(first, second incident) incident {
	return func(a *action) {
		first(a)
		second(a)
	}
}

func works(*action)         {}
func hasNoEffect(a *action) { a.noEffect = true }
func takesEffect(a *action) { a.noEffect = false }

func fails(a *action) {
	a.noEffect = true
	a.Status = 1
	a.Stderr = "boom"
	a.Err = &fault.ScriptError{What: "script", Status: 1, Stderr: "boom"}
}

// hangs uses up the script's timeout.
func hangs(a *action) {
	time.Sleep(a.timeout)
	a.noEffect = true
	a.Err = &fault.TimeoutError{What: "script", Limit: a.timeout}
	a.breaks = session.ErrTimedOut
}

func cannotBeKilled(a *action) {
	hangs(a)
	a.Err = &fault.TimeoutError{What: "script", Limit: a.timeout, Running: true}
}

func prints(output string) incident { return func(a *action) { a.Stdout = output } }

func takes(d time.Duration) incident {
	return func(a *action) {
		time.Sleep(d)
		a.Took = d
	}
}

// sets alters a setting as a side effect.
func sets(name, value string) incident {
	return func(a *action) { a.session.set(name, value) }
}

func endsWith(err error) incident {
	return func(a *action) {
		a.noEffect = true
		a.breaks = err
	}
}

func hostError(lost bool, err error) incident {
	return func(a *action) { endsWith(&fault.HostError{Host: a.session.host.Name, Lost: lost, Err: err})(a) }
}

func disconnects(a *action) { hostError(true, errors.New("connection reset"))(a) }
func isDown(a *action)      { hostError(false, errors.New("no route"))(a) }

func isLocked(a *action) {
	time.Sleep(a.session.status.Lock.Wait)
	endsWith(&fault.LockedError{Host: a.session.host.Name, Holder: "alice"})(a)
}

func sudoRefuses(a *action) {
	hostError(false, &transport.BecomeError{User: "root", Reason: transport.PasswordNeeded})(a)
}

// isCanceled cancels the run, which kills the shell.
func isCanceled(a *action) {
	a.session.lab.cancel()
	hostError(true, context.Canceled)(a)
}

// wasClosed loses the host before it has got a chain. Only a real session can make that error.
func wasClosed(a *action) {
	endsWith(new(session.Session).Do(context.Background(), session.Batch{Chain: make([]session.Link, 1)}, nil))(a)
}
