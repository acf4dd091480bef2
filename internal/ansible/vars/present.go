package vars

import (
	"strings"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// A saved plan repeats the time of its check, so that its run writes what the review has shown. A condition
// gets the present instead, or "the backup is recent" would hold for ever. For that, each variable that is
// made from the time also has a value for the present.

// planTime is what a run knows of the use of a plan's time. It is safe for concurrent use.
type planTime struct {
	variables table[string, bool] // that have a present value, and whether they measure or compare times
	kept      atomic.Bool         // there is such a variable
	used      atomic.Bool         // a module has got one, so things on a host may be named after it
}

// WithPresent adds the values that a change gives to variables if it goes by the present, and not by
// the time of a plan. See [Run.NotePresent].
func (s State) WithPresent(change func(State) State) State {
	if s.edits == nil {
		s.variants.present = s.variants.present.with(change)
	}
	return s
}

// NotePresent says that a fact has a value from [State.WithPresent].
func (r *Run) NotePresent(name string) { r.planTime.note(name, false) }

func (p *planTime) note(name string, measures bool) {
	before, _ := p.variables.get(name)
	p.variables.set(name, measures || before)
	p.kept.Store(true)
}

// NoteArguments says that a module gets the values of the nodes.
func (v *View) NoteArguments(nodes ...value.Node) {
	p := &v.run.planTime
	if !p.kept.Load() || p.used.Load() {
		return
	}
	if v.timeUse(value.Node{Kind: value.List, Items: nodes}, false).kept {
		p.used.Store(true)
	}
}

// PresentValue evaluates the value of a variable for [State.WithPresent]. It reports false if that
// does not depend on the time of a plan.
func (v *View) PresentValue(name string, n value.Node) (any, bool) {
	now, use := v.present(n, false)
	if now == v {
		return nil, false
	}
	got, err := now.Value(n)
	if err != nil {
		return nil, false
	}
	v.run.planTime.note(name, use.measures || use.orders)
	return got, true
}

// present returns the view for a condition, or for a value that a condition may read.
func (v *View) present(n value.Node, condition bool) (*View, timeUse) {
	p := &v.run.planTime
	if v.scope.Repeat == nil && !p.kept.Load() {
		return v, timeUse{}
	}
	use := v.timeUse(n, condition)
	if !use.clock && !use.kept {
		return v, use
	}
	v.volatile()
	recognizes := p.used.Load() && use.recognizes()
	if recognizes && !use.clock {
		return v, use
	}
	now := v.varied(func(s State) State {
		if recognizes {
			return s
		}
		return s.variants.present.over(s, nil)
	})
	now.scope.Repeat = nil
	return now, use
}

// timeUse says what an expression may do with the time, also through the variables that it names.
type timeUse struct {
	clock, kept      bool // it reads the clock; a variable that has a present value
	item, result     bool // it reads the item of a loop; something else that a task has set
	measures, orders bool
}

// recognizes reports whether the expression looks for a time among what tasks have found, and does not
// measure an age. So "item.path != release_dir" must spare the directory that the plan has created.
func (u timeUse) recognizes() bool { return !u.measures && (u.item || u.result && !u.orders) }

var (
	readsClock = lazyregexp.New(`\bnow\s*\(|\bstrftime\b|['"]date[ '"]`)
	codeParts  = lazyregexp.New(`(?s)\{[{%]-?(.*?)-?[%}]\}`)
	ordering   = lazyregexp.New(`[<>]|\b(lt|le|gt|ge|lessthan|greaterthan|version)\b`)

	// measuring finds a subtraction, the addition of a duration, or the time of a file.
	measuring     = lazyregexp.New(`-|\+[\s(]*\d\d|\b(\d{2,}|int|float)[\s)]*\+|\b[acm]time\b`)
	constantIndex = lazyregexp.New(`\[[-\d:\s]*\]`) // its minus is no subtraction
)

func (v *View) timeUse(n value.Node, condition bool) (use timeUse) {
	names := map[string]bool{}
	v.Mention(names, n, condition)
	code := codeOf(n, condition)
	for name := range names {
		for d := range v.declarations(name) {
			code += codeOf(d.node, false)
		}
		measures, kept := v.run.planTime.variables.get(name)
		_, local := v.scope.Locals.Lookup(name)
		_, set := v.state.Set(name)
		use.kept = use.kept || kept
		use.measures = use.measures || measures
		use.item = use.item || local
		use.result = use.result || set && !kept
	}
	operators := quotedText().ReplaceAllString(code, "")
	use.clock = readsClock().MatchString(code)
	use.measures = use.measures || measuring().MatchString(constantIndex().ReplaceAllString(operators, "[]"))
	use.orders = ordering().MatchString(operators)
	return use
}

// codeOf returns the expressions and statements of a node. A condition is code without delimiters.
func codeOf(n value.Node, condition bool) string {
	var code strings.Builder
	for _, item := range n.Items {
		code.WriteString(codeOf(item, condition))
	}
	for _, e := range n.Pairs {
		code.WriteString(codeOf(e.Value, false))
	}
	switch {
	case n.Kind != value.Text:
	case condition:
		code.WriteString(n.Text + "\n")
	default:
		for _, part := range codeParts().FindAllStringSubmatch(n.Text, -1) {
			code.WriteString(part[1] + "\n")
		}
	}
	return code.String()
}
