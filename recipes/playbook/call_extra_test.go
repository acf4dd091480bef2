package playbook_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
)

func TestHiddenExtraVariableGetsAWarning(t *testing.T) {
	type fields struct {
		vars.Flat
		V int
	}
	l := newLab(t, "a")
	template := `{src: ` + l.write("t.j2", "is {{ v }}") + `, dest: "{{ dir }}/conf"}`
	for _, c := range []struct {
		module, args, extra string
		value               vars.Struct // nil for fields that are bound
		text                string
		warns               bool
	}{
		{"template", template, "v=987654", &fields{V: 123456}, "is 123456", true},
		{"template", template, "v=1", &fields{V: 1}, "is 1", false},
		{"template", template, "other=9", &fields{V: 1}, "is 1", false},
		{"template", template, "v=9", nil, "is 9", false},
		{"template", template, `{"v": [1, {"a": 2}]}`, vars.Named("v", []any{1, map[string]int{"a": 2}}), "is [1, {'a': 2}]", false},
		{"template", template, `{"v": [1, {"a": 3}]}`, vars.Named("v", []any{1, map[string]int{"a": 2}}), "is [1, {'a': 2}]", true},
		{"copy", `{content: "is {{ v }}", dest: "{{ dir }}/conf"}`, "v=9", &fields{V: 1}, "is 1", false},
	} {
		l.extra(c.extra)
		l.apply(onAll(func(h *recipes.Host) (err error) {
			value := c.value
			if value == nil {
				value = &fields{V: 1}
				err = vars.Bind(h, value)
			}
			playbook.Call(h, c.module, c.args, value)
			return err
		}))
		l.expect(l.read("a/conf"), c.text)
		got := strings.Join(l.warnings(), "\n")
		if strings.Contains(got, "extra variable v") != c.warns || strings.Contains(got, "987654") || strings.Contains(got, "123456") {
			t.Errorf("%s with -e %s: got the warnings %q", c.module, c.extra, got)
		}
	}
}
