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

// UnrevealedError reports that a task or handler would send "(secret)", the
// placeholder that a secret prints, to the host. In a play without secrets, the
// placeholder is ordinary text.
type UnrevealedError struct {
	Task  string // task name; empty for a handler
	Where string // the field, such as "Body"; "its script" if the task itself prints the secret

	value bool // the placeholder is the value of a setting, as in password=(secret)
}

func (e *UnrevealedError) Error() string {
	text := e.Where + " has " + sh.Masked + ", the placeholder that a secret prints: call Reveal() to get its value, or use file.Upload if the text really contains that word"
	if e.Task != "" {
		text = e.Task + ": " + text
	}
	return text
}

// checkRevealed records an error for each placeholder in a handler, or in
// Before, After or Gate. Other tasks are checked when they are added.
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

// revealed wraps Make so that it rejects a task that contains a secret's
// placeholder. The play may be nil.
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

// revealed returns an [UnrevealedError] if a task or action contains a secret's
// placeholder. If it holds a secret, its generated scripts are searched too.
func revealed(work any) error {
	if _, ok := work.(Message); ok { // it is not sent to the host
		return nil
	}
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

// scripts returns the scripts of a task or action that can be generated without
// a host, or nil if it is invalid.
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
		change, _ := t.Plan(before) // a change returned with an error is still a likely one
		for _, step := range change.Steps {
			all = append(all, step.Do, step.Preview)
		}
	}
	return all
}

// search looks for secrets and their placeholders in the fields of a task.
type search struct {
	seen map[uintptr]bool // visited pointers, since a value may be cyclic

	found   string // the field that contains a placeholder
	value   bool   // the placeholder is the value of a setting
	secrets bool   // the task holds a secret, possibly empty, that it might print
	set     bool   // the task holds a non-empty secret
	textToo bool   // look for placeholders as well as secrets
}

func (s *search) in(v reflect.Value, field string) {
	if s.found != "" || !v.IsValid() {
		return
	}
	switch v.Type() {
	case reflect.TypeFor[file.Source](), reflect.TypeFor[file.Entry](): // local files may contain the placeholder
		return
	case reflect.TypeFor[inventory.Host](): // the task's target, not its data
		return
	case reflect.TypeFor[tasks.Step](): // the other fields are only displayed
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
	case "Name", "Title": // a display name may contain the placeholder
		s.secrets = true
	case "Match": // a regular expression, in which this is a group
	default:
		s.found, s.value = field, asValue.MatchString(text)
	}
}

// shared reports whether a struct contains a lock. Such a value, for example a
// shared client, may change concurrently and is not part of the task's data.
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
