// Package keyword evaluates the keywords and arguments of a playbook's tasks, such as become or
// when, as the types that Ansible gives them.
package keyword

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// Evaluator evaluates keywords with the variables of a view. A keyword that is nil, null or omitted
// has its default. So does one that fails, and Err keeps the first such error: a caller reads all
// the keywords that it needs, and then checks once.
type Evaluator struct {
	View *vars.View
	Err  error
}

// Value returns a keyword's value, or nil.
func (k *Evaluator) Value(n *value.Node) any {
	if n == nil {
		return nil
	}
	var fallback *value.Node
	if n.Kind == value.List && n.Form == value.Omitted { // a template, and the inherited value for when it gives omit
		fallback = &n.Items[1]
		n = &n.Items[0]
	}
	v, err := k.View.Value(*n)
	if err == nil && v == (jinja.Omit{}) {
		return k.Value(fallback)
	}
	k.Err = cmp.Or(k.Err, err)
	if err != nil {
		return nil
	}
	return v
}

// Print returns a value as a template prints it, and "" for nil.
func (k *Evaluator) Print(v any) string {
	if v == nil {
		return ""
	}
	text, err := jinja.String(v)
	k.Err = cmp.Or(k.Err, err)
	return text
}

// Text returns a keyword as text, or "".
func (k *Evaluator) Text(n *value.Node) string { return k.Print(k.Value(n)) }

// Strings evaluates a list, or a single value.
func (k *Evaluator) Strings(n *value.Node) (all []string) {
	var add func(v any)
	add = func(v any) {
		if list, ok := v.([]any); ok {
			for _, item := range list {
				add(item)
			}
		} else if v != nil {
			all = append(all, k.Print(v))
		}
	}
	add(k.Value(n))
	return all
}

// Bool accepts all that Ansible takes for true or false, such as "yes".
func (k *Evaluator) Bool(n *value.Node, fallback bool) bool {
	v := k.Value(n)
	if v == nil {
		return fallback
	}
	b, ok := module.Bool(v)
	if !ok {
		k.Err = cmp.Or(k.Err, n.Place.Errorf("expected true or false"))
	}
	return b
}

// Number returns a number. It ignores a trailing percent sign.
func (k *Evaluator) Number(n *value.Node, fallback float64) float64 {
	text := strings.TrimSpace(k.Text(n))
	if text == "" {
		return fallback
	}
	f, err := strconv.ParseFloat(strings.TrimSuffix(text, "%"), 64)
	if err != nil {
		k.Err = cmp.Or(k.Err, n.Place.Errorf("expected a number"))
	}
	return f
}

// Seconds returns a number of seconds. A negative one counts as 0.
func (k *Evaluator) Seconds(n *value.Node, fallback float64) time.Duration {
	return time.Duration(max(k.Number(n, fallback), 0) * float64(time.Second))
}

// Mapping evaluates a mapping, or a template of one. The result may be nil.
func (k *Evaluator) Mapping(n *value.Node) *jinja.Dict {
	d, ok := asMapping(k.Value(n))
	if !ok {
		k.Err = cmp.Or(k.Err, n.Place.Errorf("expected a mapping"))
	}
	return d
}

// asMapping accepts a mapping, text that spells one, and as nil what is empty or omitted.
func asMapping(v any) (*jinja.Dict, bool) {
	if text, ok := v.(string); ok {
		if written, ok := jinja.Literal(text); ok {
			v = written
		} else if text == "" {
			return nil, true
		}
	}
	d, ok := v.(*jinja.Dict)
	return d, ok || v == nil || v == (jinja.Omit{})
}

// maxTimeout is the longest time limit of a task, in seconds.
const maxTimeout = 100_000_000

// CheckTimeout records an error if a time limit is out of range.
func (k *Evaluator) CheckTimeout(n *value.Node) {
	own := Evaluator{View: k.View} // other errors come up where the limit is used
	if seconds := own.Number(n, 0); seconds < 0 || seconds > maxTimeout {
		k.Err = cmp.Or(k.Err, n.Place.Errorf("timeout %s is out of range: use 1 to %d seconds, or 0 for none", own.Text(n), maxTimeout))
	}
}

// Conditions reports whether all conditions hold. If not, it also returns the first that does not.
func (k *Evaluator) Conditions(conditions []value.Node) (bool, *value.Node) {
	for i, c := range conditions {
		holds, err := k.View.Condition(c)
		k.Err = cmp.Or(k.Err, err)
		if err != nil || !holds {
			return false, &conditions[i]
		}
	}
	return true, nil
}

// Title evaluates a name, and keeps it as written if that fails.
func (k *Evaluator) Title(name string, at value.Place) string {
	if jinja.IsTemplate(name) {
		if text, err := k.View.Text(value.Node{Place: at, Kind: value.Text, Text: name}); err == nil {
			name = text
		}
	}
	return strings.TrimSpace(name)
}

// IsFalse reports whether conditions are the constant false.
func IsFalse(conditions []value.Node) bool {
	if len(conditions) != 1 {
		return false
	}
	b, ok := value.ParseBool(conditions[0].Text)
	return ok && !b
}

// MergeArguments evaluates a module's arguments, which replace those of the same name in into. The
// parameters named in raw are expressions, so they are stored unevaluated, as a [value.Node].
func (k *Evaluator) MergeArguments(into *jinja.Dict, args value.Node, raw []string) {
	if args.Kind == value.Mapping && len(raw) > 0 {
		args.Pairs = slices.DeleteFunc(slices.Clone(args.Pairs), func(e value.Entry) bool {
			if slices.Contains(raw, e.Key) {
				into.Set(e.Key, e.Value)
			}
			return slices.Contains(raw, e.Key)
		})
	}
	for _, e := range args.Pairs { // omit cancels a default too
		into.Delete(e.Key)
	}
	for key, v := range k.arguments(args).All {
		if name, _ := key.(string); slices.Contains(raw, name) { // it may come from a host
			v = vars.Written(v)
		}
		into.Set(key, v)
	}
}

// arguments evaluates a mapping of arguments, or a template of one. The result may be nil.
func (k *Evaluator) arguments(n value.Node) *jinja.Dict {
	if !n.IsTemplate() {
		return k.Mapping(&n)
	}
	v, err := k.View.Arguments(n)
	d, ok := asMapping(v)
	if err == nil && !ok {
		err = n.Place.Errorf("a template of all arguments must resolve to a 'dict'; this module does not support raw params")
	}
	k.Err = cmp.Or(k.Err, err)
	return d
}

// Tags returns the names that the nodes of the keyword tags stand for.
func (k *Evaluator) Tags(nodes []value.Node) []string {
	names, _ := project.TagNames(nodes, k.Strings)
	return names
}

// IsConstant reports whether conditions are missing, or say true or false.
func IsConstant(conditions []value.Node) bool {
	if len(conditions) != 1 {
		return len(conditions) == 0
	}
	_, ok := value.ParseBool(conditions[0].Text)
	return ok
}
