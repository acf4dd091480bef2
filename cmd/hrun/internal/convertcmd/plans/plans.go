// Package plans compares two checks by what they would do to each host. It goes by the forecast,
// by the fields of tasks, and by the values that their steps set. Titles and descriptions do not count,
// so a module and a typed task with the same effect are equal. A task of which nothing more is known is
// compared step by step, and only with one of its own type.
package plans

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
)

// Check collects one check: pass it as a reporter, and Add as OnPlanned in [program.Options].
type Check struct {
	mu     sync.Mutex
	hosts  map[string]*plan
	masker func(string) string
}

// plan is what a check has found on one host.
type plan struct {
	resources map[subject]*resource
	blind     []Source              // tasks that may change anything
	seen      map[string]bool       // the places or titles of the waiting tasks whose subjects are known, until their events
	idle      map[subject]*resource // handlers that have run, but report no change
	broken    bool                  // the check has not come to its end

	named    map[subject]bool      // what any task concerns, even one that is in sync
	trees    []subject             // the paths that they concern with all that is below
	unsteady map[subject]*resource // what is in sync, unless an earlier change reaches it

	clock    int       // counts the tasks
	touched  []subject // by the current one
	history  []moment
	reported int // how much of the history has had its event
}

// subject identifies what a task changes.
type subject struct{ kind, name string }

// The kinds of subject, besides those of package effect.
const (
	commandKind = "command"
	handlerKind = "handler"
	taskKind    = "task" // the fallback
)

// resource is the planned state of a subject, such as a file, a unit or a package.
type resource struct {
	Source
	attributes map[string]attribute
	maybe      string // why the other side need not have it, if so
	vague      bool   // its attributes are not all known
	hidden     bool   // its values, by no_log or the keyword diff
	unnamed    bool   // by no_log, since its name is an argument too
	private    bool   // only its owner may read it
	handled    bool   // a handler changes it
}

// attribute is one property of a resource, such as its mode.
type attribute struct {
	value  string
	text   *string // of which the value is the digest; may be nil
	secret bool    // the value is a digest, and is never shown

	// dialect is the type of the task, if another type may leave the attribute out. With ownWords,
	// that may also have another value for the same.
	dialect  string
	ownWords bool
}

// Source is a task.
type Source struct {
	Task  string
	Place string // FILE:LINE; may be empty
	why   string // it cannot be compared
	time  int    // of a blind task
}

func (c *Check) host(name string) *plan {
	if c.hosts == nil {
		c.hosts = map[string]*plan{}
	}
	if c.hosts[name] == nil {
		c.hosts[name] = &plan{
			resources: map[subject]*resource{}, seen: map[string]bool{}, idle: map[subject]*resource{}, named: map[subject]bool{}, unsteady: map[subject]*resource{},
		}
	}
	return c.hosts[name]
}

// resource returns what becomes of a subject, of which a task is the last cause.
func (p *plan) resource(s subject, by Source) *resource {
	if p.resources[s] == nil {
		p.resources[s] = &resource{attributes: map[string]attribute{}}
	}
	res := p.resources[s]
	p.touched = append(p.touched, s)
	if !res.vague {
		res.Source = by
	}
	return res
}

// doubt notes that a task makes the result unknown.
func (res *resource) doubt(why string) {
	res.vague = true
	res.why = cmp.Or(res.why, why)
}

// Add takes a task that is planned, waiting or in sync.
func (c *Check) Add(task program.Planned) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.masker = task.Mask
	p := c.host(task.Host)
	if p.add(task) && task.Waiting {
		p.seen[cmp.Or(task.Step.Where().Place, task.Step.Title)] = true
	}
	p.tick()
}

// Masked returns a text without the secrets that the check has met. The check must have ended.
func (c *Check) Masked(text string) string {
	if c.masker == nil {
		return text
	}
	return c.masker(text)
}

// Why a task cannot be compared.
const (
	whyWaits      = "waits for an earlier change"
	whyBridged    = "runs in Ansible, which does not say what it would do"
	whySkipped    = "is not run in a check"
	whyOtherTerms = "describes its change in other terms"
	whyUnsure     = "is in sync, unless an earlier change alters that"
)

// Report implements [report.Reporter].
func (c *Check) Report(e report.Event) {
	if e.Kind != report.Task && e.Kind != report.Host {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	p, by := c.host(e.Host), Source{Task: bare(e.Task), Place: e.Place}
	defer p.conclude(e)
	switch {
	case e.Kind == report.Host, e.Result == report.Failed:
		p.broken = true
	case e.Type == report.TypeHandler && (e.Result == report.Planned || e.Result == report.Waiting):
		res := p.resource(subject{handlerKind, strings.TrimPrefix(by.Task, "handler ")}, by)
		res.attributes[change] = attribute{value: "run"}
		if e.Result == report.Waiting {
			res.doubt(whyWaits)
		}
	case e.Type == report.TypeHandler && e.Result == report.OK && e.Playbook:
		p.idle[subject{handlerKind, by.Task}] = &resource{Source: by, attributes: map[string]attribute{change: {value: "run"}}}
	}
	switch {
	case e.Unchecked: // a command that only reads, which the other side may have run
		known := false
		for s, res := range p.resources {
			if s.kind == commandKind && res.Place == e.Place {
				res.maybe, known = whySkipped, true
			}
		}
		if !known {
			p.addBlind(by, whySkipped)
		}
	case e.Bridged && e.Result == report.Planned:
		res := p.resource(subject{taskKind, by.Task}, by)
		res.attributes[change], res.why = attribute{value: "run", dialect: "bridge"}, whyBridged
	case e.Result == report.Waiting && !p.seen[cmp.Or(e.Place, e.Task)]:
		p.addBlind(by, whyWaits)
	}
}

// conclude ends a task once its event has been read.
func (p *plan) conclude(e report.Event) {
	p.tick()
	for _, m := range p.history[p.reported:] {
		if res := p.resources[m.subject]; res != nil && e.Type == report.TypeHandler {
			res.handled = true
		}
	}
	p.reported = len(p.history)
	if e.Result == report.Waiting && !e.Continued {
		delete(p.seen, cmp.Or(e.Place, e.Task)) // the next item of a loop may be blind
	}
}

func (p *plan) addBlind(task Source, why string) {
	task.why, task.time = why, p.clock
	if !slices.ContainsFunc(p.blind, func(s Source) bool { return s.Task == task.Task && s.Place == task.Place && s.why == why }) {
		p.blind = append(p.blind, task)
	}
}

// bare returns a title without the name of its role.
func bare(title string) string {
	if role, rest, ok := strings.Cut(title, " : "); ok && !strings.Contains(role, " ") {
		return rest
	}
	return title
}
