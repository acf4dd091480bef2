package interp

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// keywords evaluates keywords, and keeps the first error. One that is nil, null or omitted has
// its default.
type keywords struct {
	view *vars.View
	err  error
}

func (k *keywords) value(n *value.Node) any {
	if n == nil {
		return nil
	}
	var fallback *value.Node
	if n.Kind == value.List && n.Form == value.Omitted { // from [inherit]
		fallback = &n.Items[1]
		n = &n.Items[0]
	}
	v, err := k.view.Value(*n)
	if err == nil && v == (jinja.Omit{}) {
		return k.value(fallback)
	}
	k.err = cmp.Or(k.err, err)
	if err != nil {
		return nil
	}
	return v
}

func (k *keywords) print(v any) string {
	if v == nil {
		return ""
	}
	text, err := jinja.String(v)
	k.err = cmp.Or(k.err, err)
	return text
}

func (k *keywords) text(n *value.Node) string { return k.print(k.value(n)) }

// strings evaluates a list, or a single value.
func (k *keywords) strings(n *value.Node) (all []string) {
	var add func(v any)
	add = func(v any) {
		if list, ok := v.([]any); ok {
			for _, item := range list {
				add(item)
			}
		} else if v != nil {
			all = append(all, k.print(v))
		}
	}
	add(k.value(n))
	return all
}

func (k *keywords) bool(n *value.Node, fallback bool) bool {
	v := k.value(n)
	if v == nil {
		return fallback
	}
	b, ok := module.Bool(v)
	if !ok {
		k.err = cmp.Or(k.err, n.Place.Errorf("expected true or false"))
	}
	return b
}

func (k *keywords) number(n *value.Node, fallback float64) float64 {
	text := strings.TrimSpace(k.text(n))
	if text == "" {
		return fallback
	}
	f, err := strconv.ParseFloat(strings.TrimSuffix(text, "%"), 64)
	if err != nil {
		k.err = cmp.Or(k.err, n.Place.Errorf("expected a number"))
	}
	return f
}

func (k *keywords) seconds(n *value.Node, fallback float64) time.Duration {
	return time.Duration(max(k.number(n, fallback), 0) * float64(time.Second))
}

// mapping evaluates a mapping, or a template of one. The result may be nil.
func (k *keywords) mapping(n *value.Node) *jinja.Dict {
	d, ok := asMapping(k.value(n))
	if !ok {
		k.err = cmp.Or(k.err, n.Place.Errorf("expected a mapping"))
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

// checkTimeout records an error if a time limit is out of range.
func (k *keywords) checkTimeout(n *value.Node) {
	own := keywords{view: k.view} // other errors come up where the limit is used
	if seconds := own.number(n, 0); seconds < 0 || seconds > maxTimeout {
		k.err = cmp.Or(k.err, n.Place.Errorf("timeout %s is out of range: use 1 to %d seconds, or 0 for none", own.text(n), maxTimeout))
	}
}

// all reports whether all conditions hold. If not, it also returns the first that does not.
func (k *keywords) all(conditions []value.Node) (bool, *value.Node) {
	for i, c := range conditions {
		holds, err := k.view.Condition(c)
		k.err = cmp.Or(k.err, err)
		if err != nil || !holds {
			return false, &conditions[i]
		}
	}
	return true, nil
}

// title evaluates a name, and keeps it as written if that fails.
func (k *keywords) title(name string, at value.Place) string {
	if jinja.IsTemplate(name) {
		if text, err := k.view.Text(value.Node{Place: at, Kind: value.Text, Text: name}); err == nil {
			name = text
		}
	}
	return strings.TrimSpace(name)
}

// isFalse reports whether conditions are the constant false.
func isFalse(conditions []value.Node) bool {
	if len(conditions) != 1 {
		return false
	}
	b, ok := value.ParseBool(conditions[0].Text)
	return ok && !b
}
