package recipes

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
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
				p.AddError(fmt.Errorf("stage %s: host %s: %s%w", s.Name, h.Name, what, err))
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
func (l Deferred) revealed(p *Play) Deferred {
	construct := l.Make
	l.Make = func(said []Answer) (Resolved, error) {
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
	s := search{textToo: true}
	secret.Walk(work, s.visit)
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
	found   string // the field that contains a placeholder
	value   bool   // the placeholder is the value of a setting
	secrets bool   // the task holds a secret, possibly empty, that it might print
	set     bool   // the task holds a non-empty secret
	textToo bool   // look for placeholders as well as secrets
}

func (s *search) visit(part secret.Part) bool {
	v, field := part.Value, cmp.Or(part.Name, "its data")
	if s.found != "" || part.Field.Tag.Get("hrun") == "verbatim" { // local files may contain the placeholder
		return false
	}
	// What the tasks in YAML share holds all of them, so searching it for each would take quadratic time.
	if v.Type() == reflect.TypeFor[program.Sharing]() || v.Type().Implements(reflect.TypeFor[program.Frame]()) {
		return false
	}
	switch v.Type() {
	case reflect.TypeFor[inventory.Host](): // the task's target, not its data
		return false
	case reflect.TypeFor[tasks.Step](): // the other fields are only displayed
		s.text(v.FieldByName("Do").String(), "Do")
		if s.found == "" {
			s.text(v.FieldByName("Preview").String(), "Preview")
		}
		return false
	case reflect.TypeFor[sh.Secret](), reflect.TypeFor[inventory.Password]():
		s.secrets, s.set = true, s.set || !v.IsZero()
		if !s.textToo {
			return false
		}
	}
	switch {
	case v.Kind() == reflect.Pointer:
		return !secret.HasLock(v.Type().Elem())
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		s.text(string(v.Bytes()), field)
	case v.Kind() == reflect.String:
		s.text(v.String(), field)
	}
	return true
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
		s.found, s.value = field, asValue().MatchString(text)
	}
}
