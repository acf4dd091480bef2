package callback

import (
	"cmp"
	"strings"

	"github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/tasks"
)

// difference is two states of a text.
type difference struct{ beforeHeader, afterHeader, before, after string }

// differences returns one difference for each text that the task changes, and one for all
// other values. They come from the engine, which also masks the secrets that a text had before.
func (r result) differences() (all []difference) {
	if !r.Diff || r.Hidden || r.status != changed {
		return nil
	}
	dest, _ := r.Values["dest"].(string)
	created := false // if so, its attributes are not shown as changes
	before, after := map[string]any{}, map[string]any{}
	for _, s := range r.steps {
		switch name := cmp.Or(dest, r.Path, s.Field); {
		case s.Op == tasks.Run:
		case s.Field == "path" && !strings.Contains(s.Was+s.Want, "\n"): // its kind, such as a file
			before["state"], after["state"] = s.Was, s.Want
		case s.Field != "content" && !strings.Contains(s.Was+s.Want, "\n"):
			before[s.Field], after[s.Field] = s.Was, s.Want
		case s.Was == "absent":
			all, created = append(all, difference{"", name, "", s.Want}), true
		default:
			all = append(all, difference{name, name, s.Was, s.Want})
		}
	}
	if len(before) == 0 || created {
		return all
	}
	if name := cmp.Or(dest, r.Path); name != "" {
		before["path"], after["path"] = name, name
	}
	return append(all, difference{before: toJSON(before, 4) + "\n", after: toJSON(after, 4) + "\n"})
}

func (s *screen) diff(d difference) {
	label := func(side, header string) string { return strings.TrimSuffix(side+": "+header, ": ") }
	text, err := udiff.ToUnified(label("before", d.beforeHeader), label("after", d.afterHeader), d.before, udiff.Lines(d.before, d.after), udiff.DefaultContextLines)
	if err != nil || text == "" { // only a secret differs
		return
	}
	colors := map[byte]color{'+': green, '-': red, '@': cyan}
	for line := range strings.Lines(text) {
		s.print(colors[line[0]], strings.TrimSuffix(line, "\n"))
	}
	s.print(plain, "")
}
