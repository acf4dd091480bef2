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
