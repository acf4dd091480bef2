package interp_test

import (
	"fmt"
	"testing"
)

func TestRunOnceGoesByTheItemOfAnInclude(t *testing.T) {
	t.Parallel()
	const once = "{debug: {msg: '{{ item }}'}, run_once: true"
	const notifies = "[{command: echo, notify: all}]"
	const checked = "[" + once + ", register: r}, assert: {that: r.msg == item}]"
	for name, c := range map[string]struct{ ofB, tasks, handlers, want string }{
		"shifted":          {"yz", checked, "", "x; y | z"},
		"others":           {"vw", checked, "", "x; y | v; w"},
		"reversed":         {"yx", checked, "", "x; y | "},
		"repeated":         {"yy", checked, "", "x; y | y"},
		"own order":        {"wx", "[{ping: , run_once: true}, debug: {msg: '{{ item }}'}]", "", "x; y | w; x"},
		"nameless handler": {"yz", notifies, once + ", listen: all}", "x; y | z"},
		"named handler":    {"yz", notifies, once + ", listen: all, name: '{{ item }}'}", "x; y | z"},
		"secret name":      {"yz", notifies, once + ", listen: all, name: '{{ password }}'}", "x; y | z"},
	} {
		for _, onWorkers := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " ", onWorkers), func(t *testing.T) {
				l := newLab(t, "a1", "b1")
				l.reversed = true
				if onWorkers {
					l.workers = &workers{}
				}
				l.write("roles/unit/tasks/main.yml", c.tasks)
				l.write("roles/unit/handlers/main.yml", "["+c.handlers+"]")
				r := l.apply(l.tasks(`{include_role: {name: unit}, vars: {password: "hidden-{{ item }}"}, ` +
					`loop: "{{ ('xy' if inventory_hostname == 'a1' else '` + c.ofB + `') | list }}"}`))
				l.expect(r.said("a1")+" | "+r.said("b1"), c.want)
			})
		}
	}
}

func TestHostsMergeTheirItemsOnlyForRunOnce(t *testing.T) {
	forEach(t, "a b", map[string]example{
		"name with a variable": {"include_tasks: '{{ file }}.yml'", "y; x 0"},
		"run_once is false":    {"{ping: , run_once: false}", "y; x 0"},
		"one item has it":      {`include_tasks: "{{ 'once' if item == 'y' else file }}.yml"`, "x; y 0"},
		"one host has it":      {`include_tasks: "{{ 'once' if inventory_hostname == 'a' else file }}.yml"`, "x; y 0"},
		"name is not known":    {"set_fact: {later: once}, include_tasks: '{{ later }}.yml'", "x; y 0"},
		"name changes":         {"set_fact: {file: once}, include_tasks: '{{ file }}.yml'", "y; x 1"},
	}, func(l *lab, tasks string) string {
		l.setVariables("{file: plain, lists: {a: [x, 'y'], b: ['y', x]}}")
		l.write("plain.yml", "[ping: ]")
		l.write("once.yml", "[{ping: , run_once: true}]")
		l.write("item.yml", "[debug: {msg: '{{ item }}'}, "+tasks+"]")
		r := l.apply(l.tasks("{include_tasks: item.yml, loop: '{{ lists[inventory_hostname] }}'}"))
		return fmt.Sprint(r.said("b"), " ", len(r.Warnings))
	})
}

func TestMergedItemsKeepTheOrderOfEachHost(t *testing.T) {
	forEach(t, "a b c", map[string]example{
		"only one has both": {"{a: [app], b: [db], c: [db, app]}", "db; app"},
		"common last item":  {"{a: [app, end], b: [db, end], c: [db, app]}", "db; app"},
		"conflict":          {"{a: [app, db], b: [], c: [db, app, end]}", "app; db; end"},
	}, func(l *lab, lists string) string {
		l.setVariables("lists: " + lists)
		l.write("item.yml", "[debug: {msg: '{{ item }}'}, {ping: , run_once: true}]")
		return l.apply(l.tasks("{include_tasks: item.yml, loop: '{{ lists[inventory_hostname] }}'}")).said("c")
	})
}

func TestHostsDoNotWaitForTheItemsOfOneThatHasLeft(t *testing.T) {
	forEach(t, "a b c", map[string]example{
		"failed": {"fail: ", "2; 3 | 4"},
		"ended":  {"meta: end_host", "2; 3 | 4"},
	}, func(l *lab, leave string) string {
		l.setVariables("lists: {a: [id: 1, id: 2], b: [id: 2, {id: 3, v: 0}], c: [{v: 0, id: 3}, id: 4]}")
		l.write("item.yml", "[{"+leave+", when: item.id == 1}, {debug: {msg: '{{ item.id }}'}, run_once: true}]")
		r, _ := l.try(applies, l.tasks("{include_tasks: item.yml, loop: '{{ lists[inventory_hostname] }}'}"))
		return r.said("b") + " | " + r.said("c")
	})
}
