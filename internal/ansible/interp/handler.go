package interp

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
)

// The walker knows which handlers are notified. The host also has a record of each, written
// before the change (notification.go), so that the next run finds it if this one fails (carryover.go).

// handler is a handler of the play on one host.
type handler struct {
	task   *project.Task
	scope  *scope
	group  int    // of two with one name, the first of the last group counts
	marker string // its name on the host; see [notification]
	usage  *usage // shared with lookaheads

	// For Go roles; see gohandlers.go.
	owner    *project.Task // the stand-in in whose place it runs; nil if it is written in a file
	declared bool          // of a stand-in: its handlers have been added

	script *program.Declared // nil unless it is a Go recipe's, and not in YAML

	notifications
}

// notifications say why a handler is due. Lookaheads share the lists, so they are copied to change them.
type notifications struct {
	notified  bool        // by a change in this run
	maybe     error       // check mode: why it may be notified
	inherited *jinja.Dict // the values of the carryovers that have notified it

	own         []notification // as they are on the host, one for each record
	earlier     []earlierRun
	keptPending []earlierRun // this run cannot do them
}

// markerOf names a handler in a way that later runs repeat, and that fits a file name.
func (p *Play) markerOf(t *project.Task, sc *scope) string {
	name := handlerName(t)
	if n := p.namesakes[name]; n > 0 && sc.role() == nil {
		name += fmt.Sprintf(" (%d)", n+1)
	}
	name = sc.qualified(name)
	if len(name) > 64 {
		sum := sha256.Sum256([]byte(name))
		name = fmt.Sprintf("%.16s %x", name, sum[:8])
	}
	return name
}

func handlerName(t *project.Task) string {
	if t.Name != "" {
		return t.Name
	}
	name := t.Action
	for _, topic := range t.Listen {
		name += " for " + topic.Text
	}
	return name
}

// countHandlers finds the play's own handlers whose names earlier plays have used.
func (p *Play) countHandlers(tasks []*project.Task) {
	for _, t := range tasks {
		name := handlerName(t)
		switch _, counted := p.namesakes[name]; {
		case t.Role != nil:
		case t.Block != nil:
			p.countHandlers(slices.Concat(t.Block.Tasks, t.Block.Rescue, t.Block.Always))
		case !counted:
			p.namesakes[name] = p.run.handlers[name]
			p.run.handlers[name]++
		}
	}
}

// answers reports whether a notification means a name or a topic, which may follow its role.
func (h handler) answers(notification, name string) bool {
	r := h.scope.role()
	return notification == name || r != nil && (notification == r.Name+" : "+name || notification == h.scope.qualified(name))
}

func (h handler) due() bool {
	return h.pending() && !h.isCondition() && (h.script == nil || !h.script.Rolling)
}

func (h handler) pending() bool { return h.notified || h.maybe != nil || len(h.earlier) > 0 }
