package ansible_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

const structureRoles = 3

// structure generates a project whose roles are listed, imported, included, looped and nested. All of its
// tasks only print their variables. Role N has the parameter uN, which differs for each use, and uses only
// later roles. The play counts as role 0.
//
// It avoids the differences of which a run warns, and what depends on timing in Ansible.
type structure struct {
	random *rand.Rand
	count  int

	free     bool // hosts do not wait for each other
	static   bool // no role is included; under free, Ansible's hosts would race to add its handlers
	diverges bool // hosts include different roles, so no topic is notified; Ansible would share their listeners
	flushes  bool // roles flush too, and not only the play
}

// randomStructure returns a case for package playbooktest.
func randomStructure(seed uint64) string {
	g := &structure{random: rand.New(rand.NewPCG(seed, 0))}
	strategy := g.oneOf("linear", "linear", "linear", "linear", "free", "host_pinned")
	hosts := "a b"
	g.free = strategy != "linear"
	g.static = g.oneIn(8) || g.free && g.oneIn(2)
	if g.free && !g.static {
		hosts = "a"
	}
	g.diverges = !g.static && g.oneIn(3)
	g.flushes = g.oneIn(3)

	var b strings.Builder
	fmt.Fprintf(&b, "# test: current\n# test: generated\n# test: hosts %s\n-- site.yml --\n", hosts)
	fmt.Fprintf(&b, "- hosts: all\n  gather_facts: false\n  strategy: %s\n  vars: {u0: p}\n", strategy)
	section := func(heading string, entries ...string) {
		fmt.Fprintf(&b, "%s\n  - %s\n", heading, strings.Join(entries, "\n  - "))
	}
	if g.oneIn(3) {
		section("  pre_tasks:", g.task(0, 1))
	}
	if g.oneIn(2) {
		section("  roles:", g.entry(0), g.entry(0))
	}
	section("  tasks:", g.use(0), g.task(0, 0), g.useOfPlain(), g.task(0, 0), g.useOfPlain())
	if !g.static && g.oneIn(2) {
		fmt.Fprintf(&b, "  - {include_tasks: once.yml, loop: %s}\n", g.itemsByHost())
	}
	if g.oneIn(4) {
		section("  post_tasks:", g.use(0))
	}
	section("  handlers:", g.handlers(0)...)
	for role := 1; role <= structureRoles; role++ {
		file := func(kind string) string { return fmt.Sprintf("-- roles/r%d/%s/main.yml --", role, kind) }
		section(file("tasks"), g.task(role, 0), g.task(role, 1))
		section(file("handlers"), g.handlers(role)...)
		fmt.Fprintf(&b, "%s\nu%d: default\nd%[2]d: 'of {{ u%[2]d }}'\n", file("defaults"), role)
		if role < structureRoles && g.oneIn(5) {
			section(file("meta")+"\ndependencies:", g.entry(role))
		}
	}
	section("-- plain.yml --", "{include_role: {name: plain}}")
	section("-- once.yml --", "{name: once, debug: {msg: '{{ item }}'}, run_once: true, register: once}", "{name: result, debug: {msg: '{{ once.msg }}'}}")
	section("-- roles/plain/tasks/main.yml --", "{name: plain, debug: {msg: '{{ v }}'}, changed_when: v != 'y', notify: [before, 'plain {{ v }}', after]}")
	section("-- roles/plain/handlers/main.yml --",
		"{name: before, debug: {msg: '{{ v }}'}}", "{name: 'plain {{ v }}', debug: {msg: '{{ v }}'}}", "{name: after, debug: {msg: '{{ v }}'}}")
	return b.String()
}

func (g *structure) oneIn(n int) bool { return g.random.IntN(n) == 0 }

func (g *structure) oneOf(choices ...string) string { return choices[g.random.IntN(len(choices))] }

func (g *structure) sometimes(n int, text string) string {
	if g.oneIn(n) {
		return text
	}
	return ""
}

func (g *structure) next() int {
	g.count++
	return g.count
}

func (g *structure) onOneHost() string { return "inventory_hostname == '" + g.oneOf("a", "b") + "'" }

// condition returns one for something that may include roles, or "".
func (g *structure) condition() string {
	if !g.diverges && !g.static {
		return ""
	}
	return g.sometimes(3, ", when: "+g.onOneHost())
}

func (g *structure) laterRole(role int) int { return role + 1 + g.random.IntN(structureRoles-role) }

// entry returns one for a list of roles or of dependencies.
func (g *structure) entry(role int) string {
	used := g.laterRole(role)
	parameter := fmt.Sprintf("u%d: '{{ u%d }}.%d'", used, role, g.next())
	return fmt.Sprintf("{role: r%d, %s%s}", used, g.oneOf(parameter, "vars: {"+parameter+"}"), g.condition())
}

// use returns a task that imports or includes a role.
func (g *structure) use(role int) string {
	used := g.laterRole(role)
	value := fmt.Sprintf("{{ u%d }}.%d", role, g.next())
	action := "include_role"
	keywords := g.condition()
	switch {
	case g.static || g.oneIn(4):
		action = "import_role"
	case g.oneIn(2):
		value += fmt.Sprintf("{{ item%d }}", used)
		keywords += fmt.Sprintf(", loop: %s, loop_control: {loop_var: item%d}", g.items(), used)
	}
	return fmt.Sprintf("{%s: {name: r%d}, vars: {u%[2]d: '%s'}%s}", action, used, value, keywords)
}

// items returns those of a loop. Host b has its own last, since timing would otherwise decide Ansible's order.
func (g *structure) items() string {
	if !g.diverges {
		return "[x, y]"
	}
	return g.itemsByHost()
}

func (g *structure) itemsByHost() string {
	return `"{{ ('xy' if inventory_hostname == 'a' else '` + g.oneOf("xy", "y", "yz", "z") + `') | list }}"`
}

// useOfPlain returns a use of the role whose handlers replace those of its other uses.
func (g *structure) useOfPlain() string {
	switch {
	case g.static:
		return "{import_role: {name: plain}, vars: {v: " + g.oneOf("x", "y", "z") + "}}"
	case g.oneIn(4):
		return g.debug(0)
	case g.oneIn(2):
		return "{include_tasks: plain.yml, vars: {v: " + g.oneOf("x", "y", "z") + "}}"
	}
	return "{include_role: {name: plain}, vars: {v: '{{ item }}'}, loop: " + g.oneOf("[x]", "[y]", "[x, y]", "[z, x]") + "}"
}

func (g *structure) task(role, depth int) string {
	switch n := g.random.IntN(10); {
	case n < 3 && role < structureRoles:
		return g.use(role)
	case n == 3 && depth == 0:
		return fmt.Sprintf("{block: [%s, %s], vars: {b: %d}%s}", g.debug(role), g.task(role, 1), g.next(), g.condition())
	case n == 4 && depth == 0:
		return fmt.Sprintf("{block: [%s, {fail: {}, when: %s}, %s], rescue: [%s], always: [%s]}",
			g.task(role, 1), g.onOneHost(), g.debug(role), g.debug(role), g.debug(role))
	case n == 5 && (role == 0 || g.flushes):
		return "{meta: flush_handlers}"
	}
	return g.debug(role)
}

// debug returns a task that may notify a handler.
func (g *structure) debug(role int) string {
	changes := g.oneOf("true", "true", g.onOneHost(), fmt.Sprintf("u%d.endswith('x')", role))
	own := fmt.Sprintf("restart {{ u%d }}", role)
	notify := g.oneOf(own, own, fmt.Sprintf("reload {{ u%d }}", role), "restart p")
	if !g.diverges && g.oneIn(3) {
		notify = g.oneOf("all", fmt.Sprint("topic", role))
	}
	return fmt.Sprintf("{name: t%d, debug: {msg: '{{ u%d }} {{ b | default(0) }}'}, changed_when: %q, notify: '%s'%s%s}",
		g.next(), role, changes, notify, g.sometimes(6, ", when: "+g.onOneHost()), g.sometimes(5, ", run_once: true"))
}

func (g *structure) handlers(role int) []string {
	show := fmt.Sprintf("debug: {msg: '{{ d%d | default(u0) }}'}", role)
	chain := g.sometimes(3, fmt.Sprintf(", changed_when: true, notify: 'reload {{ u%d }}'", role))
	list := []string{
		fmt.Sprintf("{name: 'restart {{ u%d }}', %s, listen: topic%[1]d%[3]s}", role, show, chain),
		fmt.Sprintf("{name: 'reload {{ u%d }}', %s, listen: all%s}", role, show, g.sometimes(4, ", run_once: true")),
	}
	if g.oneIn(3) {
		list = append(list, fmt.Sprintf("{%s, listen: topic%d}", show, role))
	}
	return list
}
