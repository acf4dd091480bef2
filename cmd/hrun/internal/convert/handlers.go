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

// mayFlush notes that the handlers may run here. One in YAML sees the fields as they are when the
// role has returned, so Go must not assign what it reads after this.
func (u *unit) mayFlush(c context) {
	u.needHandlers(c)
	for _, t := range u.handlers {
		u.setByInterpreter(c, t)
		if t.Register != nil {
			u.hideResult(c, t.Register.Text)
		}
	}
	for _, name := range u.handlerReads {
		u.frozen[name] = append(u.frozen[name], decision{is: dynamic, name: name})
	}
}

// needHandlers notes that the handlers must be declared by now. That happens as late as possible,
// since they may read what the first tasks assign.
func (u *unit) needHandlers(c context) {
	u.decide(decision{is: needsHandler, task: c.top})
}

// declareHandlers returns the declarations of all handlers, the first time that it is called.
func (u *unit) declareHandlers(outer context) (code string) {
	if u.hasHandlers {
		return ""
	}
	u.hasHandlers = true
	var all []statement
	for _, t := range u.handlers {
		c := context{task: t, handler: true, outer: with(outer.outer, u.around[t]...), depth: 1}
		for _, k := range with(u.around[t], t.Keywords) {
			c = c.withVars(k)
		}
		var s statement
		err := u.attempt(func() (err error) {
			u.count(t, true)
			s, err = u.repeated(c, nil, u.withoutCheckMode(c, t, t.When), func(c context) (s statement, err error) {
				s.body, err = u.typedHandler(c, t)
				return s, err
			})
			if err == nil && len(t.When) > 0 && (s.body == "" || u.isNamed(t)) {
				err = errors.New("it has a condition, and a task in YAML may notify it")
			}
			return err
		})
		c.yaml = true
		if err != nil {
			u.note(t.Place, StaysYAML, "handler %s: %v", titleOf(t), err)
			known := u.known
			u.known = u.previous.known // it reads the fields when the role has returned
			s = statement{body: u.embed(c, "playbook.Handler", t, t.When)}
			u.known = known
		}
		switch name := u.handlerName(t); {
		case !slices.Contains(u.previous.log.used, t):
		case u.decided[decision{is: shared, task: t}]:
			u.fields = append(u.fields, name+" *recipes.Handler")
			s.body = "r." + name + " = " + s.body
		case s.isConditional():
			u.decide(decision{is: shared, task: t})
		default:
			s.body = name + " := " + s.body
		}
		s.body += "\n"
		if n := len(all) - 1; n >= 0 && s.isConditional() && all[n].condition.Code == s.condition.Code {
			all[n].body += s.body
		} else {
			all = append(all, s)
		}
	}
	for _, s := range all {
		code += s.code()
	}
	return code
}

// isNamed reports whether YAML may notify a handler, which must then be declared on every host.
func (u *unit) isNamed(handler *project.Task) bool {
	return u.is(namedHandler, handler.Name) || u.is(namedHandler, "") ||
		slices.ContainsFunc(handler.Listen, func(topic value.Node) bool { return u.is(namedHandler, topic.Text) })
}

// notifiesTopics reports whether the role itself notifies all that a handler listens to.
func (u *unit) notifiesTopics(handler *project.Task) bool {
	var notified []value.Node
	u.within(func(t *project.Task) { notified = append(notified, t.Notify...) }, u.tasks...)
	return !slices.ContainsFunc(handler.Listen, func(topic value.Node) bool { return topic.IsTemplate() || !slices.ContainsFunc(notified, topic.Same) })
}

// finishHandlers notes the results that handlers read, once all are known.
func (u *unit) finishHandlers(c context) {
	for _, t := range u.handlers {
		read := u.usesWithin(t)
		read.add(u.conditionUses(t.When...))
		read.add(u.usesOf(mappingOf(context{outer: u.around[t]}.effective(project.Keywords{})...)))
		for _, name := range u.closure(c, read).names {
			if slices.Contains(u.registered, name) && (t.Register == nil || t.Register.Text != name) {
				u.needResult(c, name)
			}
		}
	}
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
	switch {
	case isAction(t.Module):
		return "", errors.New("the module has no typed action")
	case t.Name == "" || textOf(t.Name).IsTemplate():
		return "", errors.New("it has no fixed name")
	case slices.ContainsFunc(t.Args, hasComputedKey):
		return "", errors.New("its arguments are computed")
	case u.decided[decision{is: yamlHandler, task: t}]:
		return "", errors.New("it reads a variable that is assigned after it is notified")
	case t.Listen != nil && (u.isNamed(t) || !u.notifiesTopics(t)):
		return "", errors.New("a task in YAML, or one outside the role, may notify its topic")
	case t.Loop != nil:
		return "", noEquivalent("loop")
	case u.isRead(t):
		return "", noEquivalent("register")
	case t.Until != nil || t.Retries != nil:
		return "", noEquivalent("until")
	case t.Async != nil:
		return "", noEquivalent("async")
	case t.FailedWhen != nil:
		return "", noEquivalent("failed_when")
	}
	work, s, err := u.work(c, t)
	if err != nil {
		return "", err
	} else if work.Action.IsZero() || s.checks != "" {
		return "", errors.New("the module has no typed action")
	}
	for _, e := range s.keywords {
		switch {
		case e.Key == "tags", e.Key == "vars", e.Key == "environment" && s.hasEnvironment, e.Key == "become", e.Key == "become_user":
		case e.Key == "ignore_errors" && waitsInCheck(e.Value):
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
	if t.Listen != nil {
		u.differsOnce(t.Place, "a typed handler listens only to the role's own tasks; others must notify it by its name")
	}
	return fmt.Sprintf("h.Handler(%s, %s)", gocode.String(t.Name), work.Action), nil
}

// notified returns the option that notifies handlers by their names and topics.
func (u *unit) notified(c context, names []value.Node) (string, error) {
	var all []string
	u.needHandlers(c)
	for _, n := range names {
		if n.Kind != value.Text || n.IsTemplate() || slices.ContainsFunc(u.handlers, func(t *project.Task) bool { return mayRenderTo(t.Name, n.Text) }) {
			return "", errors.New("the names of its handlers are computed")
		}
		before, named := len(all), false
		for _, t := range slices.Backward(u.handlers) {
			if (t.Name != n.Text || named) && !slices.ContainsFunc(t.Listen, n.Same) {
				continue
			}
			named, u.log.used = named || t.Name == n.Text, append(u.log.used, t)
			if len(c.files) > 0 {
				u.decide(decision{is: shared, task: t})
			}
			name := u.handlerName(t)
			if u.decided[decision{is: shared, task: t}] {
				name = "r." + name
			}
			all = slices.Insert(all, before, name)
		}
		if len(all) == before {
			if u.origin.Role == nil {
				return "", errors.New("it notifies a handler of a role")
			}
			all = append(all, fmt.Sprintf("playbook.Notified(h, %s)", gocode.String(n.Text)))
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

// liftNotify returns the option by which the step of a task in YAML notifies its handlers, if one of
// them could not be typed otherwise.
func (u *unit) liftNotify(c context, t *project.Task) (option string) {
	all := c.effective(t.Keywords)
	names, _ := all.Get("notify")
	needed := slices.ContainsFunc(u.handlers, func(h *project.Task) bool {
		return slices.ContainsFunc(itemsOf(names), func(n value.Node) bool {
			return h.When != nil && h.Name == n.Text || slices.ContainsFunc(h.Listen, n.Same)
		})
	})
	if !needed || t.Module == "meta" || slices.ContainsFunc(all, func(e value.Entry) bool { return e.Key == "ignore_errors" || e.Key == "delegate_to" }) {
		return ""
	}
	_ = u.attempt(func() (err error) { // otherwise the keyword stays
		option, err = u.notified(c, itemsOf(names))
		return err
	})
	return option
}
