package converge_test

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// memorySession answers batches as a shell would, and logs what it does:
//
//	probe a b       the probes of tasks a and b
//	apply a         the change of a, with its guard and its verification
//	guard a         a is still in sync, so the chain goes on
//	stale a         the guard of a has failed, which ends the chain
//	mark h          the marker of h is written; "unmark h" removes it
//	list            the markers are listed; left out of a round trip that has probes
//	read            a check reads files for its forecast
//	record          the host record is read or written
//	run x           any other script
//	ping            an empty batch
type memorySession struct {
	lab     *lab
	machine *machine
	host    inventory.Host

	lock    session.Lock // for the next shell
	status  session.Status
	broken  error
	pinned  bool
	defined map[int]session.Probe // the probes that the shell has cached
	batches []session.Batch       // all so far
	closed  int                   // how many connections
	done    []string              // in the current round trip
}

// account returns the suffix of the markers in the current account.
func (s *memorySession) account() string {
	if s.host.Connection.Become.Enabled {
		return "@root"
	}
	return ""
}

// roundTrip logs what work does.
func (s *memorySession) roundTrip(work func()) {
	began := time.Now()
	time.Sleep(time.Millisecond)
	s.done = nil
	work()
	text := cmp.Or(strings.Join(s.done, ", "), "ping")
	if s.account() != "" {
		text = "root: " + text
	}
	s.lab.mu.Lock()
	defer s.lab.mu.Unlock()
	s.lab.log = append(s.lab.log, trip{began, s.lab.label(s.host.Name) + text})
}

// note logs an action, and does not repeat the verb of the last one.
func (s *memorySession) note(what string) {
	verb, object, _ := strings.Cut(what, " ")
	if last := len(s.done) - 1; last >= 0 && strings.HasPrefix(s.done[last], verb+" ") {
		s.done[last] += " " + object
	} else {
		s.done = append(s.done, what)
	}
}

// try returns how an action goes that would normally have that result.
func (s *memorySession) try(what string, r session.Result, timeout time.Duration) *action {
	a := &action{Result: r, session: s, timeout: timeout}
	s.lab.next(s.host.Name+": "+what, strings.TrimPrefix(s.account(), "@")+": "+what, what)(a)
	return a
}

// attempt is like try for an action that is no script.
func (s *memorySession) attempt(what string) error { return s.try(what, session.Result{}, 0).breaks }

// deliver passes on a result, unless the connection has broken first.
func (s *memorySession) deliver(a *action, each func(session.Result)) {
	if a.timeout == 0 {
		s.lab.test.Errorf("a script has no timeout, after %q", s.done)
	}
	s.broken = a.breaks
	if a.breaks == nil || a.TimedOut() {
		each(a.Result)
	}
}

func (s *memorySession) Connect(context.Context, int) error {
	if s.status.Open {
		return nil
	}
	err := s.attempt("connect")
	if err != nil {
		s.roundTrip(func() { s.note("no connection") })
		return err
	}
	s.status.Open = true
	s.status.Lock = s.lock
	s.defined = map[int]session.Probe{}
	return nil
}

func (s *memorySession) Do(_ context.Context, b session.Batch, each func(session.Result)) error {
	if !s.status.Open || s.broken != nil {
		return &fault.HostError{Host: s.host.Name, Lost: true, Err: errors.New("there is no shell")}
	}
	s.status.Trips++
	s.batches = append(s.batches, b)
	s.roundTrip(func() {
		s.broken = s.attempt("send")
		if s.broken != nil {
			s.note("no answer")
			return
		}
		s.status.Responded = true
		s.answer(b, each)
	})
	s.status.Locked = s.status.Lock.Take && s.broken == nil
	s.status.LockID = "lock of " + s.host.Name
	s.status.BootID = "boot"
	s.status.Answered = time.Now()
	return s.broken
}

func (s *memorySession) answer(b session.Batch, each func(session.Result)) {
	for _, p := range slices.Concat(b.Probes, b.Then) {
		if old, ok := s.defined[p.ID]; ok && old.Revision == p.Revision && old.Task.Probe() != p.Task.Probe() {
			s.lab.test.Errorf("the shell would run the probe of %s for %s", old.Task, p.Task)
		}
		s.defined[p.ID] = p
	}
	next := s.chain(b, each)
	if len(b.Chain) > 0 && s.broken == nil {
		each(session.Result{Kind: session.Stale, ID: next})
	}
	for _, p := range slices.Concat(b.Probes[next:], b.Then) {
		if s.broken == nil {
			s.note("probe " + p.Step.Title)
			s.deliver(s.probe("probe", p), each)
		}
	}
	for i, script := range b.Scripts {
		if s.broken == nil {
			s.deliver(s.script(i, script, len(b.Probes) > 0), each)
		}
	}
}

// chain follows the rules of [wire.Batch.Chain], and returns the index of the first task to probe again.
func (s *memorySession) chain(b session.Batch, each func(session.Result)) int {
	missed := false // a reply was not the expected one
	for i, l := range b.Chain {
		p := b.Probes[i]
		if missed && l.Speculative {
			return i
		}
		holds := s.guard(p, l, each)
		if !holds {
			s.note("stale " + p.Step.Title)
			return i
		}
		if l.Change.Empty() {
			s.note("guard " + p.Step.Title)
			continue
		}
		applied := s.apply(b, p, l)
		s.deliver(applied, each)
		switch {
		case s.broken != nil, applied.Err != nil && l.Reply == nil:
			return len(b.Probes)
		case l.Reply != nil && *l.Reply != program.Reply{Status: applied.Status, Stdout: applied.Stdout}:
			missed = true
			if applied.Err != nil {
				return i + 1
			}
		case l.FollowUp != nil:
			s.unmark(l.FollowUp.Command)
			l.FollowUp.Succeeded()
		case !l.Change.Always:
			after := s.probe("verify", p)
			s.deliver(after, each)
			if s.broken != nil || after.Err != nil || after.Stdout == l.Seen {
				return len(b.Probes)
			}
		}
	}
	return len(b.Chain)
}

func (s *memorySession) guard(p session.Probe, l session.Link, each func(session.Result)) (holds bool) {
	s.lab.mu.Lock()
	s.lab.links[p.Step.Title] = l
	s.lab.mu.Unlock()
	a := s.probe("guard", p)
	if a.breaks != nil {
		a.Kind = session.Guarded
		s.deliver(a, each)
	}
	return a.breaks == nil && a.Err == nil && a.Stdout == l.Seen
}

func (s *memorySession) apply(b session.Batch, p session.Probe, l session.Link) *action {
	s.mark(l.Notify)
	s.note("apply " + p.Step.Title)
	b.Applying(l.ID)
	a := s.try("apply "+p.Step.Title, session.Result{Kind: session.Applied, ID: l.ID}, p.Timeout)
	if a.Stdout != "" {
		b.Printed(l.ID, a.Stdout)
	}
	switch m, isMarker := p.Task.(program.Marker); {
	case a.noEffect:
	case isMarker:
		delete(s.machine.markers, m.Name+s.account())
	default:
		s.set(string(p.Task.Probe()), l.Change.Steps[0].Want)
	}
	return a
}

func (s *memorySession) set(name, value string) {
	s.lab.mu.Lock()
	defer s.lab.mu.Unlock()
	s.machine.settings[name] = value
}

func (s *memorySession) probe(verb string, p session.Probe) *action {
	return s.try(verb+" "+p.Step.Title, session.Result{Kind: session.Probed, ID: p.ID, Stdout: s.state(p.Task)}, p.Timeout)
}

func (s *memorySession) state(t tasks.Task) string {
	s.lab.mu.Lock()
	defer s.lab.mu.Unlock()
	m, isMarker := t.(program.Marker)
	_, isCommand := t.(command.Run)
	_, pending := s.machine.markers[m.Name+s.account()]
	switch {
	case pending:
		return program.Pending
	case isMarker:
		return program.NotPending
	case t.Probe() == "":
		return ""
	case isCommand:
		return "due\n"
	}
	return cmp.Or(s.machine.settings[string(t.Probe())], "old")
}

func (s *memorySession) script(index int, script session.Script, withProbes bool) *action {
	r := session.Result{Kind: session.Ran, ID: index}
	what := "run " + string(script.Body)
	switch {
	case script.Purpose == session.Notification:
		a := s.try("mark", r, script.Timeout)
		if !a.noEffect {
			s.mark(script.Notify)
			s.unmark(script.Body)
		}
		return a
	case strings.HasSuffix(what, string(program.ListRecords)):
		what = "list"
		r.Stdout = s.listing()
	case strings.Contains(what, "\n") && script.Purpose == session.Preview:
		what = "read"
	case strings.Contains(what, "\n"):
		what = "record"
	}
	if what != "list" || !withProbes {
		s.note(what)
	}
	return s.try(what, r, script.Timeout)
}

func (s *memorySession) mark(markers []program.Marker) {
	for _, m := range markers {
		s.note("mark " + m.Name)
		s.machine.markers[m.Name+s.account()] = m
	}
}

// unmark removes the markers that a script removes.
func (s *memorySession) unmark(script sh.Script) {
	for _, m := range s.ownMarkers() {
		if strings.Contains(string(script), string(m.Remove())) {
			s.note("unmark " + m.Name)
			delete(s.machine.markers, m.Name+s.account())
		}
	}
}

func (s *memorySession) ownMarkers() (all []program.Marker) {
	for _, key := range slices.Sorted(maps.Keys(s.machine.markers)) {
		if m := s.machine.markers[key]; key == m.Name+s.account() {
			all = append(all, m)
		}
	}
	return all
}

// listing returns the output of [program.ListRecords].
func (s *memorySession) listing() string {
	output := s.host.Name + "\n/state/owed\n"
	for _, m := range s.ownMarkers() {
		output += m.File() + "\n a note\n" + `+{"version":1,"task":"an earlier task"}` + "\n"
	}
	return output
}

func (s *memorySession) Prepare(ctx context.Context, l *session.Link, progress func(string)) error {
	if l.Change.Upload() != nil {
		return s.attempt("upload")
	}
	return new(session.Session).Prepare(ctx, l, progress) // without an upload, that needs no connection
}

// AwaitReboot finds that the host has rebooted, unless it need not.
func (s *memorySession) AwaitReboot(_ context.Context, r session.Reboot) (bool, error) {
	s.roundTrip(func() { s.note("await reboot") })
	return !r.Optional, s.attempt("await reboot")
}

func (s *memorySession) RunAs(_ context.Context, in inventory.Host, script session.Script) (err error) {
	other := &memorySession{lab: s.lab, machine: s.machine, host: in}
	other.roundTrip(func() { err = other.script(0, script, false).Err })
	return err
}

func (s *memorySession) Redirect(in inventory.Host) {
	s.Release()
	s.host = in
}

func (s *memorySession) Recover() {
	if s.broken != nil {
		s.Release()
	}
}

func (s *memorySession) Release() {
	s.broken = nil
	s.status = session.Status{Trips: s.status.Trips, Responded: s.status.Responded, LockID: s.status.LockID}
}

func (s *memorySession) Close() {
	s.Release()
	s.closed++
}

func (s *memorySession) Pin(pinned bool)        { s.pinned = pinned }
func (s *memorySession) SetLock(l session.Lock) { s.lock = l }
func (s *memorySession) Status() session.Status { return s.status }
