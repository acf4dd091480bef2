package interp_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const (
	looped   = "{include_role: {name: unit}, vars: {unit: '{{ item }}'}, loop: [web, db]}"
	useWeb   = "{include_role: {name: unit}, vars: {unit: web}}"
	useDB    = "{include_role: {name: unit}, vars: {unit: db}}"
	separate = useWeb + ", " + useDB
)

// unitRole writes a role whose file is in sync only for db.
func unitRole(l *lab, notify, handler string) {
	l.write("a/db", "x")
	l.write("roles/unit/tasks/main.yml", `[{copy: {content: x, dest: "{{ dir }}/{{ unit }}"}, notify: "`+notify+`"}]`)
	l.write("roles/unit/handlers/main.yml", "[{"+handler+", "+echo("{{ unit }}")+"}]")
}

func TestEachUseOfARoleHasItsOwnHandlers(t *testing.T) {
	t.Parallel()
	const named = "name: 'restart {{ unit }}'"
	for name, c := range map[string]struct{ tasks, notify, handler, want string }{
		"loop":           {looped, "restart {{ unit }}", named, "web"},
		"two includes":   {separate, "restart {{ unit }}", named, "web"},
		"same use again": {separate + ", " + useWeb, "restart {{ unit }}", named, "web"},
		"a later item's": {looped, "restart db", named, "db"},
		"topic":          {looped, "all", named + ", listen: all", "web db"},
		"later listener": {separate, "all", named + ", listen: all", "web db"},
		"order":          {separate + ", " + useWeb, "all", named + ", listen: all", "db web"},
		"no name":        {looped, "all", "listen: all", "web db"},
		"one record":     {"{include_role: {name: unit}, loop: [0, 1], loop_control: {loop_var: unit}}", "all", "listen: all", "0 1"},
	} {
		for _, crashes := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " ", crashes), func(t *testing.T) {
				l := newLab(t, "a")
				unitRole(l, c.notify, c.handler)
				site := l.tasks(c.tasks + ", " + gate)
				if crashes {
					l.fails("gate", site)
				}
				l.write("a/fixed", "")
				l.expect(fmt.Sprint(l.apply(site).Warnings), "[]")
				l.expect(l.read("a/log")+l.records(), c.want)
			})
		}
	}
}

func TestCheckShowsTheHandlersOfEachUse(t *testing.T) {
	forEach(t, "a", map[string]example{
		"by name":  {"restart {{ unit }}", "unit : copy=planned unit : copy=ok unit : restart web=planned"},
		"by topic": {"all", "unit : copy=planned unit : copy=ok unit : restart web=planned unit : restart db=planned"},
	}, func(l *lab, notify string) string {
		unitRole(l, notify, "name: 'restart {{ unit }}', listen: all")
		return l.check(l.tasks(separate)).results()
	})
}

func TestLastUseTakesOverAHandlerOfTheSameName(t *testing.T) {
	l := newLab(t, "a")
	unitRole(l, "restart", "name: restart")
	l.contains(l.apply(l.tasks(looped)).Warnings, "put a variable in its name")
	l.expect(l.read("a/log")+l.records(), "db")
}

func TestRolesOfOneLoopKeepTheirHandlersOfTheSameName(t *testing.T) {
	l := newLab(t, "a")
	for _, role := range []string{"web", "db"} {
		l.write("roles/"+role+"/tasks/main.yml", "[{command: echo, notify: restart}]")
		l.write("roles/"+role+"/handlers/main.yml", "[{name: restart, debug: {msg: "+role+"}}]")
	}
	l.expect(saidBy(l, "{include_role: {name: '{{ item }}'}, loop: [web, db]}"), "web; db")
}

func TestHandlerRunsOnceForHostsWithDifferentUses(t *testing.T) {
	l := newLab(t, "a", "b")
	l.write("roles/unit/tasks/main.yml", "[{command: echo, notify: reload}]")
	l.write("roles/unit/handlers/main.yml", "[{name: 'restart {{ item }}', debug: }, {name: reload, debug: {msg: reload}, run_once: true}]")
	r := l.apply(l.tasks(`{include_role: {name: unit}, loop: [web, db], when: "item == 'web' or inventory_hostname == 'b'"}`))
	l.expect(r.said("a")+r.said("b"), "reload")
}

func TestHandlerRunsOnceForEachUse(t *testing.T) {
	const include = "{include_role: {name: unit}, "
	const byItem = include + "vars: {unit: '{{ item }}'}, "
	const webOnB = `loop: [web, db], when: "item == 'db' or inventory_hostname == 'b'"}`
	for name, c := range map[string]struct{ tasks, want string }{
		"skipped item":    {byItem + webOnB, "db web"},
		"other lists":     {byItem + `loop: "{{ ['db'] if inventory_hostname == 'a' else ['web', 'db'] }}"}`, "db web"},
		"skipped include": {include + "vars: {unit: web}, when: inventory_hostname == 'b'}, " + useDB, "db web"},
		"host variable":   {include + "vars: {unit: '{{ inventory_hostname }}'}, " + webOnB, "a"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.write("a/log", "")
			l.write("b/log", "")
			l.write("roles/unit/tasks/main.yml", "[{command: echo, notify: 'restart {{ unit }}'}]")
			l.write("roles/unit/handlers/main.yml", "[{name: 'restart {{ unit }}', run_once: true, "+echo("{{ unit }}")+"}]")
			l.apply(l.tasks(c.tasks))
			ran := slices.Sorted(strings.FieldsSeq(l.read("a/log") + " " + l.read("b/log")))
			l.expect(strings.Join(ran, " "), c.want)
		})
	}
}

func TestListenersOfARoleThatFlushes(t *testing.T) {
	forEach(t, "a", map[string]example{
		"looped file":  {"{include_tasks: use.yml, loop: [web, db]}", "web; db"},
		"looped role":  {looped, "web; db; web; db"},
		"two includes": {separate, "web; web; db"},
	}, func(l *lab, tasks string) string {
		l.write("use.yml", "[{include_role: {name: unit}, vars: {unit: '{{ item }}'}}]")
		l.write("roles/unit/tasks/main.yml", "[{command: echo, notify: all}, {meta: flush_handlers}]")
		l.write("roles/unit/handlers/main.yml", "[{name: 'restart {{ unit }}', listen: all, debug: {msg: '{{ unit }}'}}]")
		return saidBy(l, tasks)
	})
}

func TestPendingHandlerWithASecretInItsNameKeepsItsUse(t *testing.T) {
	for inSync, want := range map[string]string{"postgres-a": "postgres-b", "postgres-b": "postgres-a", "neither": "postgres-a postgres-b"} {
		t.Run(inSync, func(t *testing.T) {
			l := newLab(t, "a")
			unitRole(l, "restart {{ unit }}", "name: 'restart {{ unit }}'")
			l.write("a/"+inSync, "x")
			site := l.tasks("{set_fact: {db_password: postgres}}, " + strings.Replace(looped, "web, db", "postgres-a, postgres-b", 1) + ", " + gate)
			l.fails("gate", site)
			l.write("a/fixed", "")
			l.apply(site)
			l.expect(l.read("a/log")+l.records(), want)
		})
	}
}

func TestRoleOfSeveralFilesRunsItsHandlerOnce(t *testing.T) {
	forEach(t, "a", map[string]example{
		"two files": {"include_role: {name: unit}, include_tasks: use.yml", "restart"},
		"imported":  {"import_role: {name: unit}, import_role: {name: unit}, include_tasks: use.yml", "restart"},
	}, func(l *lab, tasks string) string {
		l.write("use.yml", "[include_role: {name: unit}]")
		l.write("roles/unit/tasks/main.yml", "[{command: echo, notify: restart}]")
		l.write("roles/unit/handlers/main.yml", "[{name: restart, debug: {msg: restart}}]")
		return saidBy(l, tasks) + l.records() + strings.Join(l.Warnings, "")
	})
}

func TestListenerThatAFailedRunHasNotIncluded(t *testing.T) {
	forEach(t, "a", map[string]example{
		"topic": {"all", "web db"},
		"name":  {"restart {{ unit }}", "web"},
	}, func(l *lab, notify string) string {
		unitRole(l, notify, "name: 'restart {{ unit }}', listen: all")
		site := l.tasks(useWeb + ", " + gate + ", " + useDB)
		l.fails("gate", site)
		l.write("a/fixed", "")
		l.expect(fmt.Sprint(l.apply(site).Warnings), "[]")
		l.apply(site)
		return l.read("a/log") + l.records()
	})
}

func TestListenerIsOnlyMentionedIfAnotherTaskHasLeftTheRecord(t *testing.T) {
	l := newLab(t, "a")
	unitRole(l, "restart {{ unit }}", "name: 'restart {{ unit }}', listen: all")
	site := l.tasks(useWeb + ", {ping: , notify: all}, " + gate + ", " + useDB)
	l.fails("gate", site)
	l.write("a/fixed", "")
	l.contains(l.apply(site).Warnings, "may have notified the topic")
	l.expect(l.read("a/log")+l.records(), "web")
}

// The results are those of ansible-core 2.20.
func TestRoleByNameAndByPathRunsItsHandlerOnce(t *testing.T) {
	t.Parallel()
	const (
		byName = "{include_role: {name: unit}}, "
		byPath = "{include_role: {name: roles/unit}}, "
	)
	for name, c := range map[string]struct{ tasks, notify, want string }{
		"name first":    {byName + byPath, "restart", "x"},
		"path first":    {byPath + byName, "restart", "x"},
		"name again":    {byName + byPath + byName, "restart", "x"},
		"absolute path": {byName + byPath + "{include_role: {name: '{{ playbook_dir }}/roles/unit/'}}, ", "restart", "x"},
		"imported":      {"{import_role: {name: unit}}, " + byPath, "restart", "x"},
		"topic":         {byName + byPath, "all", "x"},
		"qualified":     {byName + byPath, "unit : restart", "x"},
		"each by role":  {byName + byPath, "{{ role_name }} : restart", "x x"},
	} {
		for _, next := range []string{"no failure", "changes", "is in sync"} {
			t.Run(name+", "+next, func(t *testing.T) {
				l := newLab(t, "a")
				task := `[{command: echo, notify: "` + c.notify + `", changed_when: %t}]`
				l.write("roles/unit/tasks/main.yml", fmt.Sprintf(task, true))
				l.write("roles/unit/handlers/main.yml", "[{name: restart, listen: all, "+echo("x")+"}]")
				if next != "no failure" {
					l.fails("gate", l.tasks(c.tasks+gate))
					l.write("roles/unit/tasks/main.yml", fmt.Sprintf(task, next == "changes"))
				}
				l.write("a/fixed", "")
				l.expect(fmt.Sprint(l.apply(l.tasks(c.tasks+gate)).Warnings), "[]")
				l.expect(l.read("a/log")+l.records(), c.want)
			})
		}
	}
}

func TestUseByPathTakesOverAHandlerWithOtherValues(t *testing.T) {
	l := newLab(t, "a")
	unitRole(l, "restart", "name: restart")
	site := l.tasks(useWeb + ", {include_role: {name: roles/unit}, vars: {unit: db}}")
	l.expect(l.check(site).results(), "unit : copy=planned roles/unit : copy=ok roles/unit : restart=planned")
	l.contains(l.apply(site).Warnings, "put a variable in its name")
	l.expect(l.read("a/log")+l.records(), "db")
}

func TestHandlerWaitsIfAUseByPathMayTakeItOver(t *testing.T) {
	l := newLab(t, "a")
	unitRole(l, "restart", "name: restart")
	site := l.tasks(useWeb + ", {command: echo, register: r}, {include_role: {name: roles/unit}, vars: {unit: db}, when: r.stdout == ''}")
	l.contains([]string{l.check(site).results()}, " unit : restart=waiting roles/unit : restart=waiting")
}
