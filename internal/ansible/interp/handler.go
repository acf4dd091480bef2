package interp

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/value"
)

// A handler is due when a change has notified it:
//
//	- template: {src: nginx.conf, dest: /etc/nginx/nginx.conf}
//	  notify: restart nginx
//
// If the run fails before the handler, the next one finds the file in order, and would never restart nginx.
// So the host has a record of each notified handler. It is written before the change (handler_notification.go), and
// removed only after the handler has succeeded (handler_run.go). A later run claims the records that it
// finds, and runs their handlers (handler_carryover.go).

// handler is a handler of the play on one host.
type handler struct {
	task   *project.Task
	scope  *scope // of its definition
	use    *scope // of the play or the include that has added it
	order  int    // handlers run from the lowest to the highest
	rank   []int  // like order, but the same on all hosts; nil unless an include has announced it
	group  int    // identifies the list that defines it; of two with one name, the first of the last group counts
	marker string // the name of its record on the host; see [notification]
	usage  *usage // shared with lookaheads

	// For Go roles; see gorole_handlers.go.
	owner    *project.Task // the stand-in in whose place it runs; nil if it is written in a file
	declared bool          // it is a stand-in whose handlers have been added

	script *program.Declared // nil unless it is a Go recipe's, and not in YAML

	notifications
}

// notifications say why a handler is due. Lookaheads share the lists, so they are copied to change them.
type notifications struct {
	notified  bool             // a change in this run has notified it
	maybe     error            // check mode: why it is not known whether it is notified
	inherited *jinja.Dict      // the values of the carryovers that have notified it
	requests  []request        // see [handlerSet.notifyLate]
	carried   []carriedRequest // see [handlerSet.carryLate]

	own         []notification // of this run, as they are on the host: one for each record
	earlier     []earlierRun   // of the failed runs whose records this one has claimed
	keptPending []earlierRun   // of the failed runs that this one cannot complete
}

// markerOf names a handler in a way that later runs repeat, and that fits a file name.
func (p *Play) markerOf(t *project.Task, sc *scope) string {
	name, key := stepid.CutKey(handlerName(t))
	if n := p.namesakes[name]; n > 0 && sc.role() == nil {
		name += fmt.Sprintf(" (%d)", n+1)
	}
	name = sc.qualified(name)
	if len(name) > 64 {
		sum := sha256.Sum256([]byte(name))
		name = fmt.Sprintf("%.16s %x", name, sum[:8])
	}
	return name + key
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

func (h handler) listensTo(notification string) bool {
	return slices.ContainsFunc(h.task.Listen, func(topic value.Node) bool { return h.answers(notification, topic.Text) })
}

// sameDefinition reports whether two handlers are written in one place. A role is read anew for each file that uses it.
func (h *handler) sameDefinition(other *handler) bool {
	isReadAgain := h.scope.role() != other.scope.role() && h.owner == nil && other.owner == nil && !h.isStandIn()
	return h.task == other.task || isReadAgain && h.task.Place == other.task.Place && h.marker == other.marker
}

// due reports whether a flush runs the handler. The engine runs a rolling one itself.
func (h handler) due() bool {
	return h.pending() && !h.isCondition() && (h.script == nil || !h.script.Rolling)
}

func (h handler) pending() bool { return h.notified || h.maybe != nil || len(h.earlier) > 0 }
