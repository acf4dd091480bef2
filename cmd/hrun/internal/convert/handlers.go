package convert

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// addHandlers adds handlers, with the keywords and conditions of the blocks and imports around them.
// Those only group handlers: one under rescue runs if it is notified, like any other.
func (u *unit) addHandlers(handlers []*project.Task, outer []project.Keywords, when []value.Node) {
	for _, written := range handlers {
		t := *written
		t.When = slices.Concat(when, t.When)
		if b := t.Block; b != nil {
			t.Notify = nil // handlers do not inherit it
			u.addHandlers(slices.Concat(b.Tasks, b.Rescue, b.Always), with(outer, t.Keywords), t.When)
		} else {
			u.handlers, u.around[&t] = append(u.handlers, &t), outer
		}
	}
}

// declareHandlers returns the declarations of all handlers.
func (u *unit) declareHandlers(outer context) (code string) {
	for _, t := range u.handlers {
		c := context{task: t, handler: true, outer: with(outer.outer, u.around[t]...), depth: 1}
		var declaration string
		err := u.attempt(func() (err error) {
			u.count(t, true)
			declaration, err = u.typedHandler(c, t)
			return err
		})
		if err != nil {
			u.note(t.Place, StaysYAML, "handler %s: %v", titleOf(t), err)
			c.yaml = true
			declaration = u.embed(c, "playbook.Handler", t, t.When)
		}
		switch name := u.handlerName(t); {
		case !slices.Contains(u.previous.log.used, t):
		case u.shared[t]:
			u.fields = append(u.fields, name+" *recipes.Handler")
			declaration = "r." + name + " = " + declaration
		default:
			declaration = name + " := " + declaration
		}
		code += declaration + "\n"
	}
	return code
}

func (u *unit) handlerName(t *project.Task) string {
	name := t.Name
	if name == "" || textOf(name).IsTemplate() {
		name = t.Module + " handler"
	}
	words := strings.Fields(strings.ToLower(name[strings.LastIndex(name, "|")+1:]))
	name = strings.Join(words[:min(len(words), 4)], " ")
	return u.nameOf(t, gocode.Unexported(name), gocode.Unexported(name+" handler"))
}

func (u *unit) typedHandler(c context, t *project.Task) (string, error) {
	read := u.usesWithin(t)
	read.add(u.usesOf(mappingOf(c.effective(t.Keywords)...)))
	switch {
	case t.Name == "" || textOf(t.Name).IsTemplate():
		return "", errors.New("it has no fixed name")
	case len(t.When) > 0:
		return "", noEquivalent("when")
	case t.Listen != nil:
		return "", noEquivalent("listen")
	case t.Loop != nil:
		return "", noEquivalent("loop")
	case t.Register != nil:
		return "", noEquivalent("register")
	case t.Until != nil || t.Retries != nil:
		return "", noEquivalent("until")
	case t.Async != nil:
		return "", noEquivalent("async")
	case t.FailedWhen != nil:
		return "", noEquivalent("failed_when")
	case len(read.names) > 0 || read.computes:
		return "", errors.New("it reads variables, which the play may change before it runs")
	}
	work, s, err := u.work(c, t)
	if err != nil {
		return "", err
	} else if work.Action.IsZero() || s.checks != "" {
		return "", errors.New("the module has no typed action")
	}
	for _, e := range s.keywords {
		switch {
		case e.Key == "tags", e.Key == "environment" && s.hasEnvironment, e.Key == "become", e.Key == "become_user":
		default:
			return "", noEquivalent(e.Key)
		}
	}
	user, err := u.becomes(c, s.keywords)
	if err != nil {
		return "", err
	} else if !user.IsZero() {
		work.Action = gocode.Call("recipes.As", user, work.Action)
	}
	return fmt.Sprintf("h.Handler(%s, %s)", gocode.String(t.Name), work.Action), nil
}

// notified returns the option that notifies handlers by their names.
func (u *unit) notified(c context, names []value.Node) (string, error) {
	var all []string
	for _, n := range names {
		i := slices.IndexFunc(u.handlers, func(t *project.Task) bool { return t.Name == n.Text })
		mayListen := func(topic value.Node) bool { return topic.Same(n) || topic.IsTemplate() }
		switch {
		case n.Kind != value.Text || n.IsTemplate() || slices.ContainsFunc(u.handlers, func(t *project.Task) bool { return mayRenderTo(t.Name, n.Text) }):
			return "", errors.New("the names of its handlers are computed")
		case slices.ContainsFunc(u.handlers, func(t *project.Task) bool { return slices.ContainsFunc(t.Listen, mayListen) }):
			return "", errors.New("it notifies a topic, to which other roles may listen too")
		case i < 0 && u.origin.Role == nil:
			return "", errors.New("it notifies a handler of a role")
		case i < 0:
			all = append(all, fmt.Sprintf("playbook.Notified(h, %s)", gocode.String(n.Text)))
			continue
		}
		t := u.handlers[i]
		u.log.used = append(u.log.used, t)
		if len(c.files) > 0 {
			u.shared[t] = true
		}
		if u.shared[t] {
			all = append(all, "r."+u.handlerName(t))
		} else {
			all = append(all, u.handlerName(t))
		}
	}
	return ".Notify(" + strings.Join(all, ", ") + ")", nil
}

// mayRenderTo reports whether a name has templates, and can come to some text.
func mayRenderTo(name, text string) bool {
	first := strings.IndexByte(name, '{')
	if first < 0 {
		return false
	}
	last := strings.LastIndex(name, "}")
	return textOf(name).IsTemplate() && strings.HasPrefix(text, strings.TrimSpace(name[:first])) && strings.HasSuffix(text, strings.TrimSpace(name[max(first, last)+1:]))
}
