package simulation

import (
	"context"
	"io/fs"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// memorySession answers batches as a shell would. It never breaks, and always gets its lock.
type memorySession struct {
	host  string
	hosts Hosts

	local  bool // the host is the control node
	unseen *program.Unseen
}

func (s *memorySession) Connect(context.Context, int) error {
	if !s.hosts.Exists(s.host) {
		return &fault.HostError{Host: s.host, Err: fs.ErrNotExist} // which is not waited for
	}
	return nil
}

func (s *memorySession) Do(_ context.Context, b session.Batch, each func(session.Result)) error {
	probes := b.Probes
	if len(b.Chain) > 0 {
		done := s.chain(b, each)
		each(session.Result{Kind: session.Stale, ID: done})
		probes = probes[done:]
	}
	for _, p := range slices.Concat(probes, b.Then) {
		each(s.probe(p))
	}
	for i, script := range b.Scripts {
		r := session.Result{Kind: session.Ran, ID: i}
		switch script.Purpose {
		case session.Query:
			r.Stdout, r.Err = s.hosts.Query(s.host, script.Body)
		case session.Rank:
			r.Stdout = s.hosts.Rank(s.host, script.Body)
		case session.Notification:
			s.hosts.Notify(s.host, handlers(script.Notify))
			if keeper, ok := s.hosts.(recordKeeper); ok {
				keeper.Drop(s.host, script.Removes)
			}
		case session.Listing:
			r.Stdout = s.listRecords()
		}
		each(r)
	}
	return nil
}

// recordKeeper is a [Hosts] whose pending handlers an interpreter can find and remove.
type recordKeeper interface {
	Records(host string) (names []string)
	Drop(host string, names []string)
}

// listRecords returns the output of [program.ListRecords].
func (s *memorySession) listRecords() (output string) {
	if keeper, ok := s.hosts.(recordKeeper); ok {
		for _, name := range keeper.Records(s.host) {
			output += program.Marker{Name: name}.File() + "\n"
		}
	}
	if output == "" {
		return ""
	}
	return s.host + "\nowed\n" + output
}

// chain applies the links, and returns the index of the first task to probe again.
func (s *memorySession) chain(b session.Batch, each func(session.Result)) int {
	for i, l := range b.Chain {
		p := b.Probes[i]
		if guard := s.probe(p); guard.Stdout != l.Seen || guard.Err != nil && l.Change.Empty() {
			return i
		}
		if l.Change.Empty() {
			continue
		}
		applied := s.apply(p, l)
		each(applied)
		if applied.Err != nil {
			return len(b.Probes)
		}
		if l.Change.Always {
			continue
		}
		after := s.probe(p)
		each(after)
		if after.Stdout == l.Seen {
			return len(b.Probes)
		}
	}
	return len(b.Chain)
}

func (s *memorySession) apply(p session.Probe, l session.Link) session.Result {
	r := session.Result{Kind: session.Applied, ID: l.ID, Err: s.hosts.Apply(s.task(p), l.Change, handlers(l.Notify))}
	if r.Err != nil {
		r.Status = 1
	}
	if printer, ok := s.hosts.(Printer); ok {
		r.Stdout = printer.Output(s.task(p))
	}
	return r
}

func handlers(markers []program.Marker) (all []*recipes.Handler) {
	for _, m := range markers {
		all = append(all, &recipes.Handler{Name: m.Name, Action: m.Action})
	}
	return all
}

func (s *memorySession) probe(p session.Probe) session.Result {
	if s.local && p.Owner != s.host { // the event of a delegated task does not say where it has run
		s.unseen.Files = true
	}
	output, err := s.hosts.Probe(s.task(p))
	r := session.Result{Kind: session.Probed, ID: p.ID, Stdout: output, Err: err}
	if err != nil {
		r.Status = 1
	}
	return r
}

func (s *memorySession) task(p session.Probe) Task {
	return Task{Host: s.host, Owner: p.Owner, Name: p.Step.Title, ID: p.Step.ID, Task: p.Task}
}

func (*memorySession) Prepare(context.Context, *session.Link, func(string)) error { return nil }
func (*memorySession) AwaitReboot(context.Context, session.Reboot) (bool, error)  { return true, nil }
func (*memorySession) Status() session.Status                                     { return session.Status{Locked: true} }
func (*memorySession) SetLock(session.Lock)                                       {}
func (*memorySession) Redirect(inventory.Host)                                    {}
func (*memorySession) Recover()                                                   {}
func (*memorySession) Pin(bool)                                                   {}
func (*memorySession) Release()                                                   {}
func (*memorySession) Close()                                                     {}

// RunAs does nothing: all accounts of a simulated host share its state.
func (*memorySession) RunAs(context.Context, inventory.Host, session.Script) error { return nil }
