package convert

import (
	"errors"
	"fmt"
	"maps"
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
	afterRoles      bool             // an earlier play has run roles, which may have set any
	exported        []string         // the names that other plays or roles may read

	around map[*project.Task][]project.Keywords // what a handler inherits

	variables  []*variable
	byName     map[string]*variable
	registered []string // by any task
	localNames []string // of loops and of the keyword vars
	prefix     string   // of most variables
	literals   map[value.Place]*shape.Slot
	guess      bool

	decided map[decision]bool
	reasons map[*project.Task]error // why it stays YAML
	until   map[*project.Task]int   // the index of the last task in the After that a task opens

	*pass
	previous *pass
}

// pass is one attempt to write a unit. Writing a task can show that an earlier one should have been
// written otherwise; that is recorded as a decision, and the unit is written again.
type pass struct {
	known    expr.Known // also has the assigned fields that are not pointers
	results  map[string]*result
	tainted  map[string]bool       // the interpreter may have set these
	taint    taint                 // and these, whose names are not known
	frozen   map[string][]decision // to take if the variable is assigned later
	assigned map[string]bool       // true if that may replace a value of the host's
	produced map[*project.Task]int // how often a task with a result was written

	inputsOf  map[*variable]uses       // see [unit.inputs]
	stale     map[string]bool          // the fields whose defaults read what the current task has assigned
	switches  map[string][]value.Place // the calls of include_vars, by the code of their cases
	setAsFact map[string]bool          // by set_fact, which outranks a later include_vars

	hasHandlers  bool     // they have been declared
	handlerReads []string // the variables that those in YAML read
	functions    []function
	fields       []string // unexported ones of the state
	scopes       int
	returns      int // of errors, from the current function

	stateless bool // the unit has only its parameters

	log  log
	body string // of On
	code string
}

func newPass() *pass {
	return &pass{
		results: map[string]*result{}, tainted: map[string]bool{}, frozen: map[string][]decision{}, assigned: map[string]bool{},
		produced: map[*project.Task]int{}, setAsFact: map[string]bool{}, inputsOf: map[*variable]uses{}, stale: map[string]bool{},
		switches: map[string][]value.Place{},
	}
}

// log is what a failed attempt rolls back.
type log struct {
	notes []Note
	reads []string        // variables, by Go code
	used  []*project.Task // results and handlers, by Go code
	tasks []counted
	yaml  []*project.Task
	jinja []uses
	keep  []string // directories
}

type counted struct {
	task  *project.Task
	typed bool
}

// decision is something that an earlier pass has found out about a variable or a task.
type decision struct {
	is   verdict
	name string
	task *project.Task
}

type verdict int

const (
	dynamic      verdict = iota // only the interpreter assigns the variable
	lazy                        // the variable stays YAML, although its type is known
	maybe                       // the variable is read where it may not have been assigned
	yamlResult                  // the interpreter needs the result
	opens                       // the task reads the result, so it is in a function of After
	shared                      // the task's step or handler is used outside its block of Go
	pushedDown                  // the block's conditions are those of each of its tasks
	yamlHandler                 // the handler reads a variable that is assigned later
	namedHandler                // YAML notifies the handler by its name, or any if that is empty
	needsHandler                // the handlers are declared before this task of the main file
)

func (u *unit) decide(d decision) { u.decided[d] = true }

func (u *unit) is(v verdict, name string) bool { return u.decided[decision{is: v, name: name}] }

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

// differsOnce notes a difference that holds for many tasks, at the first of them.
func (u *unit) differsOnce(at value.Place, text string) {
	if !slices.ContainsFunc(u.log.notes, func(n Note) bool { return n.Text == text }) {
		u.note(at, Differs, "%s", text)
	}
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
		types, decisions, until := u.learned(), len(u.decided), maps.Clone(u.until)
		u.write()
		switch {
		case u.learned() != types: // a decision may rest on a type that was not known
			clear(u.decided)
			clear(u.until)
			clear(u.reasons)
		case len(u.decided) != decisions || !maps.Equal(until, u.until) || u.code != u.previous.code: // not settled yet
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
	all := []string{fmt.Sprint(u.guess)}
	for _, v := range u.variables {
		all = append(all, v.State()+fmt.Sprint(v.assigned, len(v.values)))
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
		v.Given = v.written != nil || v.fact && factKind(v.Name) != shape.Unknown || v.assigned && !u.is(maybe, v.Name)
		if u.mayBeUndefined(v) {
			v.Given, v.Tested = false, true
		}
		for _, n := range v.values {
			v.Type.Add(n)
		}
	}
	u.taint.foreign = u.afterRoles
	for _, name := range u.foreign {
		u.tainted[name] = true
	}
	c := context{outer: []project.Keywords{u.inherited}, main: true}
	checks := u.choices(c)
	body, ends := u.list(c, u.tasks)
	if !ends {
		body += u.declareHandlers(c) + "return nil\n"
		u.finishHandlers(c)
		for _, v := range u.variables { // the rest of a playbook sees them
			if _, is := u.assigned[v.Name]; is {
				u.observe(c, v)
			}
		}
	}
	if checks != "" {
		checks += "\n"
	}
	u.body = checks + body
	u.code = u.declarations() + u.methods()
}
