package recipes

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// UnrevealedError says that what a task or a handler brings to the host has the
// word "(secret)", which is what a secret prints. In a play that has no secret
// the word is text like any other.
type UnrevealedError struct {
	Task  string // its name; empty for a handler
	Where string // the field, such as "Body"; "its script" if the task itself prints the secret

	value bool // the word is the value of a setting, as in password=(secret)
}

func (e *UnrevealedError) Error() string {
	text := e.Where + " has " + sh.Masked + ", the placeholder that a secret prints: call Reveal() to get its value, or use file.Upload if the text really contains that word"
	if e.Task != "" {
		text = e.Task + ": " + text
	}
	return text
}

// checkRevealed keeps a fault for each handler that a secret was printed into,
// and for what encloses turns. Tasks are checked when they are added.
func (p *Play) checkRevealed(s *Stage) {
	for _, h := range s.Hosts {
		check := func(what string, err error) {
			if err != nil {
				p.Fault(fmt.Errorf("stage %s: host %s: %s%w", s.Name, h.Name, what, err))
			}
		}
		for _, hd := range h.Handlers {
			check("handler "+hd.Name+": ", revealed(hd.Action))
		}
		for _, r := range h.rollings() {
			for _, t := range r.enclosing() {
				check("", revealed(t))
			}
		}
	}
}

// revealed returns the late task with a Make that refuses, too, a task that a
// secret was printed into. The play may be nil.
func (l Late) revealed(p *Play) Late {
	construct := l.Make
	l.Make = func(said []Answer) (Made, error) {
		made, err := construct(said)
		if err != nil || made.Task == nil {
			return made, err
		}
		if err = revealed(made.Task); err != nil && p != nil && len(made.Secrets) == 0 && !holdsSecret(made.Task, false) && !p.hasSecret() {
			err = nil
		}
		return made, err
	}
	return l
}

// revealed returns an [UnrevealedError] if a secret was printed into a task or an
// action. The work's own scripts are looked at, too, if it has a secret that it
// could print there.
func revealed(work any) error {
	s := search{seen: map[uintptr]bool{}, textToo: true}
	s.in(reflect.ValueOf(work), "its data")
	if s.found == "" && s.secrets && slices.ContainsFunc(scripts(work), func(script sh.Script) bool { return unrevealed(string(script)) }) {
		s.found, s.value = "its script", true
	}
	if s.found == "" {
		return nil
	}
	e := &UnrevealedError{Where: s.found, value: s.value}
	if t, ok := work.(tasks.Task); ok {
		e.Task = t.String()
	}
	return e
}

// scripts returns what can be known of a task's or an action's scripts without a
// host. What is not valid has none.
func scripts(work any) []sh.Script {
	if v, ok := work.(validator); ok && v.Validate() != nil {
		return nil
	}
	if a, ok := work.(tasks.Action); ok {
		return []sh.Script{a.Do(), a.Paid()}
	}
	t, ok := work.(tasks.Task)
	if !ok {
		return nil
	}
	all := []sh.Script{t.Probe()}
	if sampler, ok := t.(tasks.Sampler); ok {
		before, _ := sampler.Sample()
		change, _ := t.Plan(before) // a change that comes with an error is a probable one
		for _, step := range change.Steps {
			all = append(all, step.Do, step.Preview)
		}
	}
	return all
}

// search looks for printed secrets in the data of a task.
type search struct {
	seen map[uintptr]bool // pointers that were followed: a value may hold itself

	found   string // the field that has one
	value   bool   // there it is the value of a setting
	secrets bool   // there is a secret, maybe an empty one, that the task may print itself
	set     bool   // there is one that is not empty
	textToo bool   // else only secrets are looked for
}

func (s *search) in(v reflect.Value, field string) {
	if s.found != "" || !v.IsValid() {
		return
	}
	switch v.Type() {
	case reflect.TypeFor[file.Source](), reflect.TypeFor[file.Entry](): // local files, which may have the word
		return
	case reflect.TypeFor[inventory.Host](): // where the work is done
		return
	case reflect.TypeFor[tasks.Step](): // of which people see the rest
		s.in(v.FieldByName("Do"), "Do")
		s.in(v.FieldByName("Preview"), "Preview")
		return
	case reflect.TypeFor[sh.Secret](), reflect.TypeFor[inventory.Password]():
		s.secrets, s.set = true, s.set || !v.IsZero()
		if !s.textToo {
			return
		}
	}
	switch v.Kind() {
	case reflect.Interface:
		s.in(v.Elem(), field)
	case reflect.Pointer:
		if !v.IsNil() && !s.seen[v.Pointer()] && !shared(v.Type().Elem()) {
			s.seen[v.Pointer()] = true
			s.in(v.Elem(), field)
		}
	case reflect.Struct:
		for f, value := range v.Fields() {
			if f.IsExported() && !f.Anonymous {
				s.in(value, f.Name)
			} else {
				s.in(value, field)
			}
		}
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			if v.Kind() == reflect.Slice {
				s.text(string(v.Bytes()), field)
			}
			return
		}
		for i := range v.Len() {
			s.in(v.Index(i), field)
		}
	case reflect.Map:
		for i := v.MapRange(); i.Next(); {
			s.in(i.Key(), field)
			s.in(i.Value(), field)
		}
	case reflect.String:
		s.text(v.String(), field)
	}
}

func (s *search) text(text, field string) {
	if !s.textToo || !unrevealed(text) {
		return
	}
	switch field {
	case "Name", "Title": // what people call the task may say that there is a secret
		s.secrets = true
	case "Match": // a regular expression, in which this is a group
	default:
		s.found, s.value = field, asValue.MatchString(text)
	}
}

// shared reports whether a struct has a lock: others may be changing it, such as
// a client that tasks share, so it is not a text of the task.
func shared(t reflect.Type) bool {
	if t.Kind() != reflect.Struct {
		return false
	}
	for f := range t.Fields() {
		if pkg := f.Type.PkgPath(); pkg == "sync" || pkg == "sync/atomic" || shared(f.Type) {
			return true
		}
	}
	return false
}
