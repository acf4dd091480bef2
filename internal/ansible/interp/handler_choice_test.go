package interp_test

import (
	"fmt"
	"testing"
)

func TestRunWarnsIfAnsibleWouldRunHandlersDifferently(t *testing.T) {
	t.Parallel()
	const (
		web    = "{include_role: {name: web}}, "
		db     = "{include_role: {name: db}}, "
		dbOnB  = "{include_role: {name: db}, when: inventory_hostname == 'b'}, "
		flush  = "{meta: flush_handlers}, "
		outer  = "{import_role: {name: outer}}"
		blocks = "{include_role: {name: blocks}}, "
	)
	notify := func(name string) string { return "{debug: {msg: x}, changed_when: true, notify: '" + name + "'}, " }
	for name, e := range map[string]example{
		"later role":        {web + notify("restart") + db, "in place of this handler"},
		"flushed first":     {web + notify("restart") + flush + db, ""},
		"qualified name":    {web + notify("web : restart") + db + notify("restart"), ""},
		"other host's name": {web + dbOnB + notify("restart"), "in place of this handler"},
		"other's listener":  {web + dbOnB + notify("all"), "would also run"},
		"own listeners":     {web + notify("all") + db, ""},
		"unrelated role":    {web + dbOnB + notify("reload web"), ""},
		"later item":        {"{include_role: {name: unit}, vars: {what: restart}, loop: [x, y]}", "last use on any host"},
		"name with item":    {"{include_role: {name: unit}, vars: {what: 'reload {{ item }}'}, loop: [x, y]}", ""},
		"earlier item":      {"{include_tasks: unit.yml, vars: {what: all}, loop: [x, y]}", "would also run"},
		"nested variable":   {"{block: [" + outer + "], vars: {v: 1}}, " + notify("restart"), "inherits v from"},
		"nested keyword":    {"{import_role: {name: outer}, run_once: true}, " + notify("restart"), "inherits run_once from"},
		"nested in include": {"{block: [include_role: {name: outer}], vars: {v: 1}}, " + notify("restart"), "inherits v from"},
		"unused variable":   {"{block: [" + outer + "], vars: {u: 1}}, " + notify("restart"), ""},
		"import's variable": {"{import_role: {name: outer}, vars: {v: 1}}, " + notify("restart"), ""},
		"parameter":         {"{include_role: {name: outer}, vars: {v: 1}}, " + notify("restart"), ""},
		"not nested":        {"{block: [import_role: {name: web}], vars: {v: 1}}, " + notify("restart"), ""},
		"rescue":            {blocks + notify("rescue"), "this block's rescue"},
		"always":            {blocks + notify("always"), "this block's always"},
		"other leader":      {web + "{include_role: {name: web}, when: inventory_hostname == 'a'}, " + notify("once"), "runs once, on b"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			for _, role := range []string{"web", "db"} {
				l.write("roles/"+role+"/handlers/main.yml", "- {name: restart, debug: {msg: '{{ v | default(0) }}'}}\n"+
					"- {name: reload "+role+", listen: all, debug: }\n- {name: once, run_once: true, debug: }")
			}
			l.write("roles/outer/tasks/main.yml", "[import_role: {name: web}]")
			l.write("roles/unit/tasks/main.yml", "["+notify("{{ what }}")+flush+"]")
			l.write("roles/unit/handlers/main.yml", "[{name: restart, debug: {var: item}}, {name: 'reload {{ item }}', listen: all, debug: {var: item}}]")
			l.write("unit.yml", "[include_role: {name: unit}]")
			l.write("roles/blocks/handlers/main.yml", "[{name: rescue, include_tasks: rescue.yml}, {name: always, include_tasks: always.yml}]")
			l.write("rescue.yml", "[{block: [fail: ], rescue: [debug: ]}]")
			l.write("always.yml", "[{block: [debug: ], always: [debug: ]}]")
			warnings := l.apply(l.tasks(e.given)).Warnings
			if e.want == "" {
				l.expect(fmt.Sprint(warnings), "[]")
			}
			l.contains(warnings, e.want)
		})
	}
}

func TestNamesakeThatDoesTheSameGetsNoWarning(t *testing.T) {
	forEach(t, "a", map[string]example{
		"copy":      {"command: echo", "0"},
		"arguments": {"command: echo x", "1"},
		"condition": {"command: echo, when: false", "1"},
		"keyword":   {"command: echo, environment: {A: b}", "1"},
	}, func(l *lab, handler string) string {
		l.write("roles/web/tasks/main.yml", "[{command: echo, notify: reload}]")
		l.write("roles/web/handlers/main.yml", "[{name: reload, command: echo}]")
		l.write("roles/db/handlers/main.yml", "\n- {name: reload, "+handler+"}")
		return fmt.Sprint(len(l.apply(l.tasks("include_role: {name: web}, include_role: {name: db}")).Warnings))
	})
}

func TestRunWarnsIfAnotherFileReplacesANotifiedHandler(t *testing.T) {
	forEach(t, "a", map[string]example{
		"same use":  {"", "0"},
		"vars_from": {"vars_from: db", "1"},
		"keyword":   {"apply: {environment: {A: b}}", "1"},
	}, func(l *lab, option string) string {
		l.write("roles/unit/vars/main.yml", "unit: web")
		l.write("roles/unit/vars/db.yml", "unit: db")
		l.write("roles/unit/tasks/main.yml", "[{command: echo, notify: restart}]")
		l.write("roles/unit/handlers/main.yml", "[{name: restart, debug: {var: unit}}]")
		l.write("use.yml", "[include_role: {name: unit, "+option+"}]")
		return fmt.Sprint(len(l.apply(l.tasks("include_role: {name: unit}, include_tasks: use.yml")).Warnings))
	})
}

func TestRunWarnsOfHandlersThatAFlushCannotSee(t *testing.T) {
	t.Parallel()
	const (
		web   = "{include_role: {name: web}}, "
		onB   = ", when: inventory_hostname == 'b'}, "
		dbOnB = "{include_role: {name: db}" + onB
		items = "{include_role: {name: web}, vars: {v: '{{ item }}'}, loop: ['{{ inventory_hostname }}']}, "
	)
	notify := func(name string) string {
		return "{debug: , changed_when: inventory_hostname == 'a', notify: '" + name + "'}, {meta: flush_handlers}, "
	}
	for name, c := range map[string]struct {
		tasks        string
		linear, free bool
	}{
		"other role":       {web + dbOnB + notify("restart"), true, true},
		"other listener":   {web + dbOnB + notify("all"), true, true},
		"other item":       {items + notify("restart"), true, true},
		"other parameter":  {web + "{include_role: {name: web}, vars: {v: 1}" + onB + notify("restart"), true, true},
		"imported role":    {"{import_role: {name: web}}, " + dbOnB + notify("restart"), true, true},
		"earlier include":  {dbOnB + web + notify("restart"), false, true},
		"after the flush":  {web + notify("restart") + dbOnB, false, true},
		"own later role":   {web + notify("restart") + "{include_role: {name: db}, when: inventory_hostname == 'a'}", false, false},
		"same use":         {web + notify("restart") + notify("all"), false, false},
		"host's own value": {"{set_fact: {v: 1}" + onB + web + notify("restart"), false, false},
		"unread item":      {items + notify("reload web"), false, false},
		"unread parameter": {web + "{include_role: {name: web}, vars: {u: 1}" + onB + notify("restart"), false, false},
		"qualified name":   {web + dbOnB + notify("web : restart"), false, false},
		"copy":             {web + dbOnB + notify("copy"), false, false},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			for _, role := range []string{"web", "db"} {
				l.write("roles/"+role+"/defaults/main.yml", "{v: '{{ base }}', base: 0}")
				l.write("roles/"+role+"/handlers/main.yml", "- {name: restart, debug: {var: v}}\n"+
					"- {name: reload "+role+", listen: all, debug: }\n- {name: copy, command: echo}")
			}
			for strategy, want := range map[string]bool{"linear": c.linear, "free": c.free, "host_pinned": c.free} {
				for _, l.workers = range []*workers{nil, {}} {
					for _, l.reversed = range []bool{false, true} {
						got := l.apply(l.plays("- hosts: all\n  strategy: " + strategy + "\n  tasks: [" + c.tasks + "]")).Warnings
						if (len(got) > 0) != want {
							t.Errorf("%s, on workers %t, reversed %t: the warnings are %q", strategy, l.workers != nil, l.reversed, got)
						}
					}
				}
			}
		})
	}
}
