package convert

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// unit is a role or a play, which becomes one type with a method On.
type unit struct {
	*pkg
	name, stateName string // of its types
	origin          project.Origin
	tasks, handlers []*project.Task
	spec            value.Node       // the options of its argument spec
	inherited       project.Keywords // of a play
	prologue        string           // of On
	foreign         []string         // the variables that other plays set
	afterChanges    bool             // an earlier play may have set any variable

	around map[*project.Task][]project.Keywords // what a handler inherits

	variables  []*variable
	byName     map[string]*variable
	registered []string // by any task
	localNames []string // of loops and of the keyword vars
	prefix     string   // of most variables
	literals   map[value.Place]*shape.Slot
	pathStarts map[string]bool // the variables that need an absolute path in the generated test
	guess      bool

	shared map[*project.Task]bool // the handlers that are notified outside On

	*pass
	previous *pass
}

// pass is one attempt to write a unit. Writing a task can show that an earlier one should have been
// written otherwise, as with another type; the unit is then written again.
type pass struct {
	known   expr.Known
	tainted map[string]bool // the interpreter may have set these
	taint   taint           // and these, whose names are not known

	inputsOf  map[*variable]uses // see [unit.inputs]
	functions []function
	fields    []string // unexported ones of the state
	returns   int      // of errors, from the current function

	stateless bool // the unit has only its parameters

	log  log
	body string // of On
	code string
}

func newPass() *pass { return &pass{tainted: map[string]bool{}, inputsOf: map[*variable]uses{}} }

// log is what a failed attempt rolls back.
type log struct {
	notes []Note
	reads []string // variables, by Go code
	open  []string // those of them that no condition guards so far; see [unit.needing]
	loops []loopRead
	used  []*project.Task // handlers, by Go code
	tasks []counted
	yaml  []*project.Task
	jinja []uses
	keep  []string // directories
}

// loopRead says that Go code reads a variable where that of a loop is in scope.
type loopRead struct{ name, loopVariable string }

type counted struct {
	task  *project.Task
	typed bool
}

// attempt calls try, and forgets what it has logged if it fails.
func (u *unit) attempt(try func() error) error {
	before, known, returns := u.log, u.known, u.returns
	err := try()
	if err != nil {
		u.log, u.known, u.returns = before, known, returns
	}
	return err
}

// explore calls try for what that tells about types, and forgets what it has logged.
func (u *unit) explore(try func()) {
	before, known, returns := u.log, u.known, u.returns
	try()
	u.log, u.known, u.returns = before, known, returns
}

func (u *unit) note(at value.Place, kind NoteKind, format string, args ...any) {
	u.log.notes = append(u.log.notes, Note{at, kind, fmt.Sprintf(format, args...)})
}

// maxPasses is far more than any role has needed.
const maxPasses = 500

// convert writes the unit until nothing new is learned.
func (u *unit) convert() error {
	u.prepare()
	u.pass = newPass()
	for range maxPasses {
		if len(u.errs) > 0 {
			return errors.Join(u.errs...)
		}
		learned := u.learned()
		u.write()
		switch {
		case u.learned() != learned || u.code != u.previous.code || !slices.Equal(u.log.open, u.previous.log.open): // not settled yet
		case !u.guess:
			u.guess = true
		default:
			return errors.Join(u.errs...)
		}
	}
	return errors.New("the conversion does not settle, which is a bug in hrun")
}

// learned returns all that is known about types.
func (u *unit) learned() string {
	all := []string{fmt.Sprint(u.guess, len(u.shared))}
	for _, v := range u.variables {
		all = append(all, v.State())
	}
	for _, s := range u.literals {
		all = append(all, s.State())
	}
	slices.Sort(all)
	return strings.Join(all, "\n")
}

// write makes one pass over the unit.
func (u *unit) write() {
	u.previous, u.pass = u.pass, newPass()
	for _, v := range u.variables {
		v.Given = v.written != nil || v.fact && factKind(v.Name) != shape.Unknown
		if u.mayBeUndefined(v) {
			v.Given, v.Tested = false, true
		}
		for _, n := range v.values {
			v.Type.Add(n)
		}
		if !v.fact {
			v.Type.MarkOpen()
			v.Type.Expose() // the rest of the play may read it
		}
		if u.guess { // all uses are known
			v.Type.Widen()
		}
	}
	u.taint.all = u.afterChanges
	for _, name := range u.foreign {
		u.tainted[name] = true
	}
	c := context{outer: []project.Keywords{u.inherited}}
	handlers := u.declareHandlers(c)
	u.body = strings.TrimPrefix(handlers+"\n", "\n") + u.list(c, u.tasks) + "return nil\n"
	u.code = u.declarations() + u.methods()
}
