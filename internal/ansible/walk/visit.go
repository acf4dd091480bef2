package walk

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// Scope is what a task inherits from the play, and from the blocks, roles and includes around it.
// Its lists are shared, and must not be modified.
type Scope struct {
	Inherited project.Keywords // see [project.Keywords.Within]
	Roles     []*project.Role  // the outermost first
	BlockVars []value.Node     // the vars of blocks and tasks, the outermost first
	Params    []value.Node     // the parameters of roles and includes, which outrank BlockVars
	Includes  []value.Place    // the dynamic includes that lead here
	Handler   bool             // it is among the handlers
}

// enter returns the scope with the keywords of a block or a task.
func (s Scope) enter(own *project.Keywords) Scope {
	s.Inherited = own.Within(&s.Inherited)
	s.BlockVars = appendNode(s.BlockVars, own.Vars)
	return s
}

// role returns the innermost role, or nil.
func (s Scope) role() *project.Role {
	if len(s.Roles) == 0 {
		return nil
	}
	return s.Roles[len(s.Roles)-1]
}

// appendNode appends a node, unless it is nil, to a list that others may share.
func appendNode(list []value.Node, n *value.Node) []value.Node {
	if n == nil {
		return list
	}
	return append(slices.Clip(list), *n)
}

// Visit is a task in its place: a call, a block or a role.
type Visit struct {
	*project.Task
	Scope // with the task's own keywords, and its role if it is one

	Play     *project.Play
	In       *project.Role   // the role that it is part of; may be nil
	AllTags  []string        // its own and inherited ones, sorted; a template is not evaluated
	Selected bool            // the run's tags may select it, and the includes around it
	Hidden   bool            // it may have no_log
	Loops    []*project.Loop // its own and those of the includes around it

	// Reached is set if nothing but its own condition or loop can keep it from running, and if
	// its failure would be the host's.
	Reached bool

	// Opaque is set for an include that is not followed, because its name is a template or
	// because of Err.
	Opaque bool
	Err    error
	Unread []error // of the candidates that cannot be read

	Guessed     bool // an include around it may not mean its file at all
	Conditional bool // a block around it has a condition, or it may have ignore_errors or other tags
	Delegated   bool // it has delegate_to or connection, or inherits one
}

// Certain reports whether the task runs on every host that has not failed.
func (v Visit) Certain() bool { return v.Reached && len(v.When) == 0 && v.Loop == nil }

// IsGo reports whether the task stands for the tasks or the handlers of a Go role.
func (v Visit) IsGo() bool {
	return v.In != nil && v.In.Go && (v.Module == project.GoRole || v.Module == project.GoHandlers)
}

// IsTyped reports whether the task is written in Go.
func (v Visit) IsTyped() bool { return v.Code != nil && strings.HasPrefix(v.Module, "Go ") }

// frame is a scope with what the walk knows about reaching it. See [Visit] for the fields.
type frame struct {
	Scope
	loops []*project.Loop

	selected bool // the run's tags may select the includes around it
	certain  bool // every host gets here, unless the play has ended

	hidden, guessed, conditional, delegated bool
}

// enter returns the frame with the keywords of a block or a task.
func (f frame) enter(own *project.Keywords) frame {
	f.Scope = f.Scope.enter(own)
	return f.note(own)
}

// note returns the frame with what some keywords mean for the tasks in it.
func (f frame) note(own *project.Keywords) frame {
	f.hidden = f.hidden || MayBeTrue(own.NoLog)
	f.delegated = f.delegated || own.DelegateTo != nil || own.Connection != nil
	if len(own.When) > 0 || MayBeTrue(own.IgnoreErrors) || slices.ContainsFunc(own.Tags, value.Node.IsTemplate) {
		f.conditional = true
	}
	f.certain = f.certain && !f.conditional
	return f
}

// MayBeTrue reports whether a keyword, which may be nil, is set to anything but the constant false.
func MayBeTrue(n *value.Node) bool {
	if n == nil {
		return false
	}
	b, ok := value.ParseBool(n.Text)
	return b || !ok
}
