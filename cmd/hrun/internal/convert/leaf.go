package convert

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/typed"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

func isConstant(n value.Node, want bool) bool {
	b, ok := value.ParseBool(n.Text)
	return ok && b == want
}

func areConstant(all []value.Node, want bool) bool { return len(all) == 1 && isConstant(all[0], want) }

func noEquivalent(keyword string) error {
	return fmt.Errorf("its keyword %s has no equivalent", keyword)
}

// leaf writes a call of a module in Go.
func (u *unit) leaf(c context, t *project.Task) (statement, error) {
	when := slices.Concat(c.when, t.When)
	switch {
	case slices.ContainsFunc(t.Args, hasComputedKey) || textOf(t.Module).IsTemplate():
		return statement{}, errors.New("its arguments are computed")
	case t.Async != nil:
		return statement{}, noEquivalent("async")
	case t.Module == "set_fact" || t.Module == "include_vars":
		return statement{}, errors.New("it sets variables for the rest of the play")
	case t.Module == "meta" && t.Target().Text == "flush_handlers":
		return u.flush(c, t, when)
	case t.Loop != nil && c.try:
		return statement{}, errors.New("its loop goes on after a failure, which the block may rescue")
	}
	return u.repeated(c, t.Loop, when, func(c context) (statement, error) {
		work, source, err := u.work(c, t)
		if err != nil {
			return statement{}, err
		}
		options, err := u.options(c, t, source)
		if err != nil {
			return statement{}, err
		}
		ignored := strings.Contains(options, ".IgnoreFailure(")
		if len(work.Tasks) != 1 && ignored {
			return statement{}, errors.New("it would be several tasks")
		}
		if t.Loop != nil && !ignored {
			u.note(t.Place, Differs, "if an item of the loop fails, the later ones do not run")
		}
		if work.Differs != "" {
			u.note(t.Place, Differs, "%s", work.Differs)
		}
		s := statement{body: source.checks}
		for _, task := range work.Tasks {
			s.body += "h.Task(" + task.Code + ")" + options + "\n"
		}
		return s, nil
	})
}

// flush writes meta: flush_handlers.
func (u *unit) flush(c context, t *project.Task, when []value.Node) (statement, error) {
	for _, e := range c.effective(t.Keywords) {
		harmless := strings.HasPrefix(e.Key, "become") || slices.Contains(strings.Fields("environment module_defaults check_mode diff connection notify"), e.Key)
		if !harmless && !isConstant(e.Value, false) {
			return statement{}, noEquivalent(e.Key)
		}
	}
	return u.repeated(c, t.Loop, when, func(context) (statement, error) {
		u.setByInterpreter(t)
		return statement{body: "h.Flush()\n"}, nil
	})
}

// work applies the rule of a task's module.
func (u *unit) work(c context, t *project.Task) (typed.Work, *source, error) {
	m := u.modules[t.Module]
	if m.Names == nil || u.rules[m.Names[0]] == nil && u.rules[t.Module] == nil || u.hasPlugin(t.Action) {
		return typed.Work{}, nil, errors.New("the module has no typed task")
	}
	rule := u.rules[t.Module]
	if rule == nil {
		rule = u.rules[m.Names[0]]
	}
	if slices.ContainsFunc(with(m.Names, t.Module), u.hasDefaults) {
		return typed.Work{}, nil, errors.New("the playbook has module_defaults for it")
	}
	if i := slices.IndexFunc(c.locals, func(l local) bool { return isSetting(l.name) }); i >= 0 {
		return typed.Work{}, nil, fmt.Errorf("it sets %s", c.locals[i].name)
	}
	s := &source{unit: u, c: c, keywords: c.effective(t.Keywords)}
	call := &typed.Call{Source: s, Title: t.Module, Handler: c.handler, Unchanged: areConstant(t.ChangedWhen, false)}
	if name := strings.Join(strings.Fields(t.Name), " "); name != "" && !textOf(name).IsTemplate() {
		call.Title = name
	}
	_, call.Notifies = s.keywords.Get("notify")
	for _, e := range argumentsOf(t) {
		p, ok := m.Param(e.Key)
		if _, twice := s.args.Get(p.Name); !ok || twice {
			return typed.Work{}, nil, fmt.Errorf("the argument %s has no equivalent", e.Key)
		} else if e.Value.Kind != value.Null {
			s.args.Set(p.Name, e.Value)
			call.Given = append(call.Given, p.Name)
		}
	}
	call.Examples = s.examples
	if m.Reports {
		call.Honor("changed_when")
	}
	work := rule(call)
	switch unread := call.Unread(); {
	case call.Err != nil:
		return work, s, call.Err
	case unread == "changed_when":
		return work, s, noEquivalent(unread)
	case unread != "":
		return work, s, fmt.Errorf("the argument %s has no equivalent", unread)
	case t.ChangedWhen != nil && !call.Unchanged && !(areConstant(t.ChangedWhen, true) && m.Command && !call.Has("creates") && !call.Has("removes")):
		return work, s, noEquivalent("changed_when")
	}
	return work, s, nil
}
