package interp

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/pycompat/pyyaml"
	"github.com/hrun-dev/hrun/internal/value"
)

// The actions that show and test values.

func debug(c *call, args *module.Args, _ *jinja.Dict) (result module.Result, err error) {
	args.Exclusive("msg", "var")
	if args.Int("verbosity", 0) > c.run.options.Verbosity {
		return module.Result{"skipped": true, "skipped_reason": "Verbosity threshold not met."}, nil
	}
	expression, ok := args.Value("var").(value.Node)
	name := expression.Text
	if expression.Kind == value.Text && jinja.IsTemplate(name) { // it is shown by the name that it stands for
		named, _ := c.view.Value(expression)
		if text, isText := named.(string); isText {
			name = text
		}
		ok = named != jinja.Omit{}
	}
	if !ok {
		message := args.Value("msg")
		if !args.Has("msg") && !args.IsNull("msg") {
			message = "Hello world!"
		}
		c.message, err = show(message)
		c.printed = printed{value: message}
		return module.Result{"msg": message}, err
	}
	if expression.Kind == value.Mapping {
		return nil, invalidError{errors.New("var is not a string, but a mapping; use msg to show that")}
	} else if expression.Kind == value.List {
		c.warn("var takes the name of a variable, and Ansible 2.19 and later refuse anything else; use msg")
	}
	v, err := c.view.Expression(expression)
	switch undefined, is := errors.AsType[jinja.Undefined](err); {
	case is && c.run.options.LegacyValues:
		v = "VARIABLE IS NOT DEFINED!"
	case is:
		v = fmt.Sprintf("<< error 1 - '%s' is undefined >>", name)
		c.warn(undefined.Error())
	case err != nil:
		return nil, err
	case v == jinja.Omit{}:
		v = "<<Omit>>"
		c.warn(name + " is omit, and could not be omitted")
	}
	text, err := show(v)
	c.message = name + ": " + text
	c.printed = printed{name, v}
	return module.Result{name: v}, err
}

// printed is what debug has shown. Only a variable has a name.
type printed struct {
	name  string
	value any
}

// asYAML returns a list or a mapping in block style, below its name if it has one. For other values,
// and empty ones, it returns "".
func (p printed) asYAML(mask func(string) string) string {
	doc := forYAML(p.value, mask, 0)
	list, _ := doc.([]any)
	if pairs, _ := doc.(pyyaml.Map); len(list)+len(pairs) == 0 {
		return ""
	}
	if p.name != "" {
		doc = pyyaml.Map{{Key: p.name, Value: doc}}
	}
	return pyyaml.Dump(doc, pyyaml.Options{Width: -1, Flow: new(false), Blocks: true})
}

// forYAML converts a final value. It masks each text before YAML escapes it.
func forYAML(v any, mask func(string) string, depth int) any {
	if depth > value.MaxDepth {
		return "..."
	}
	switch v := v.(type) {
	case nil, bool:
		return v
	case int64, float64, jinja.BigInt:
		text, _ := jinja.String(v)
		if masked := mask(text); masked != text {
			return masked
		}
		return pyyaml.Digits(text)
	case *jinja.Dict:
		pairs := pyyaml.Map{}
		for key, item := range v.All {
			pairs = append(pairs, pyyaml.Pair{Key: forYAML(key, mask, depth+1), Value: forYAML(item, mask, depth+1)})
		}
		return pairs
	}
	if items, ok := jinja.List(v); ok {
		list := make([]any, len(items))
		for i, item := range items {
			list[i] = forYAML(item, mask, depth+1)
		}
		return list
	}
	text, _ := jinja.String(v)
	return mask(text)
}

func assert(c *call, args *module.Args, _ *jinja.Dict) (module.Result, error) {
	args.Require("that")
	that, _ := args.Value("that").(value.Node)
	conditions := []value.Node{that}
	if that.Kind == value.List {
		conditions = that.Items
	} else if jinja.Reference(that.Text) != "" { // it may name a list of conditions
		if list, err := c.view.Conditions(that); err == nil {
			conditions = list
		}
	}
	k := keyword.Evaluator{View: c.view}
	holds, because := k.Conditions(conditions)
	if k.Err != nil {
		return nil, invalidError{k.Err}
	}
	if holds {
		if args.Has("success_msg") && !args.Bool("quiet", false) {
			c.message, _ = show(args.Value("success_msg"))
		}
		return module.Result{"msg": orElse(args.Value("success_msg"), "All assertions passed")}, nil
	}
	c.view.ExplainVersion(because.Place)
	c.decision = decision{"assert", []value.Node{*because}, c.view}
	result := module.Result{"assertion": written(because), "evaluated_to": false, "msg": orElse(args.Value("fail_msg"), "Assertion failed")}
	if args.Has("fail_msg") {
		return result, errors.New(args.String("fail_msg"))
	}
	return result, because.Place.Errorf("the assertion is false: %s", because.Text)
}

func orElse(v, fallback any) any {
	if v == nil {
		return fallback
	}
	return v
}

func fail(c *call, args *module.Args, _ *jinja.Dict) (module.Result, error) {
	const fallback = "Failed as requested from task"
	c.view.ExplainVersion(c.task.Place)
	return module.Result{"msg": orElse(args.Value("msg"), fallback)}, errors.New(cmp.Or(args.String("msg"), fallback))
}

// A guess never overrides the author. So what debug and set_stats print has a second form, which keeps the
// printable secrets. It travels beside the masked one, and only the run's own output asks for it.

// printedKey returns the key of the call's result that it prints on purpose, or "". A call that has read a value
// from no_log has none, since a name may be all that masks that value.
func printedKey(c *call) string {
	switch {
	case c.task.Module != "debug" && c.task.Module != "set_stats", c.bridged != nil, c.failed:
		return ""
	case c.run.options.Settings.MaskPrinted, (c.itemMarks | c.view.Marks()).Has(vars.Withheld):
		return ""
	case c.task.Module == "set_stats":
		return "ansible_stats"
	}
	return cmp.Or(c.printed.name, "msg")
}

// printedMessage returns [program.Verdict.Printed]. It warns of a generated password that stays masked, since
// nobody may have another copy of that.
func printedMessage(c *call) *program.Printed {
	if c.task.Module != "debug" || c.message == "" || c.run.options.Settings.MaskPrinted {
		return nil
	}
	var p *program.Printed
	if printedKey(c) != "" {
		p = &program.Printed{Found: c.driver.Printed(c.message), YAML: c.printed.asYAML(c.driver.Printed)}
	}
	isMasked := func(password string) bool { return p == nil || !strings.Contains(p.Found, password) }
	if slices.ContainsFunc(c.run.vars.Generated(c.message), isMasked) {
		c.driver.Warn(warning.AnsibleDifference.Label(c.task.Place.String() +
			": a generated password stays masked, because of no_log or a module's secret parameter; write it to a file instead"))
	}
	return p
}

// printedValues returns [observe.Result.Printed].
func printedValues(d program.Driver, result *jinja.Dict, key string) map[string]any {
	v, has := result.Lookup(key)
	if key == "" || !has {
		return nil
	}
	return observe.Values(jinja.DictOf(key, v), d.Printed)
}

// hasLiteralName reports whether anyone who reads the playbook sees a task's name. Go code may make one of data.
func hasLiteralName(t *project.Task, sc *scope) bool {
	isFromGo := t.Code != nil || sc.single != nil || len(sc.steps) > 0
	return t.Name != "" && !isFromGo && !t.Place.Sealed && !jinja.IsTemplate(t.Name)
}

// shownTitle masks the title of a task for an observer.
func shownTitle(w *walker, t *project.Task, sc *scope, title string) string {
	if hasLiteralName(t, sc) {
		return w.driver.Printed(title)
	}
	return w.driver.Shown(title)
}
