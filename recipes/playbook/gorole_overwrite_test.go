package playbook_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
)

func TestNoWarningOfAValueThatTheRoleOverwrites(t *testing.T) {
	const variable = "app_" + "home" // in one piece, it would count as a template of the role
	code := func(body string) string { return "package role\nfunc (r *Role) more(h *Host) {\n" + body + "\n}" }
	for name, c := range map[string]struct {
		file, text string
		warns      bool
	}{
		"never read":     {"README.md", variable, false},
		"read later":     {"more.go", code("r.Home = x; if y { use(r.Home) }"), false},
		"read by a test": {"more_test.go", code("use(r.Home)"), false},
		"own tag":        {"more.go", "package role\ntype R struct{ Home string `yaml:\"" + variable + "\"` }", false},
		"read first":     {"more.go", code("use(r.Home); r.Home = x"), true},
		"added to":       {"more.go", code("r.Home += x"), true},
		"derived":        {"more.go", code("r.Home = cmp.Or(r.Home, x)"), true},
		"not always":     {"more.go", code("if y { r.Home = x }; use(r.Home)"), true},
		"before Bind":    {"more.go", code("r.Home = x; vars.Bind(h, r); use(r.Home)"), true},
		"template":       {"templates/conf", "{{ " + variable + " }}", true},
		"expression":     {"more.go", code(`vars.When(h, "` + variable + `")`), true},
		"another's tag":  {"more.go", "package role\ntype R struct{ Log string `default:\"{{ " + variable + " }}\"` }", true},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("roles/app/"+c.file, c.text)
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				read := h.Task(command.Read{Name: "read", Script: "printf two"})
				h.After(read, func(_ *recipes.Host, r recipes.Result) error { s.Home = r.Stdout; return nil })
				return nil
			})
			l.apply(l.play("\ntasks: [include_role: {name: app}, include_role: {name: app}]"))
			warns := slices.ContainsFunc(l.events, func(e report.Event) bool { return strings.Contains(e.Warning, "its own earlier use") })
			if warns != c.warns {
				t.Errorf("warns is %t", warns)
			}
		})
	}
}
