package interp

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
)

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
