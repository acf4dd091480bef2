package typed_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert"
	"github.com/hrun-dev/hrun/internal/ansible/project"
)

// author writes a random role whose tasks never fail, and leave what they have seen in files.
type author struct {
	*rand.Rand
	files   map[string]string
	count   int
	results []string // that are registered on every host by now, as "KIND NAME"
	items   []string // expressions for the variables of the loops and includes around
}

const randomDefaults = `root: /nonexistent
a_text: one
a_empty: ""
a_number: 3
a_flag: true
a_off: false
a_null:
a_list: [x, y]
a_none: []
a_users: [{name: ann, shell: sh}, {name: bob}]
a_flavor: red
a_derived: "{{ a_text }}-{{ a_number }}"
a_late: "{{ a_fact | default('unset') }}!"
a_colored: "{{ a_color }}/"
a_set: before
`

// randomHosts has the variables of each host.
func randomHosts() map[string]string {
	return map[string]string{
		"plain":  "{}",
		"other":  "{a_text: two, a_number: 0, a_flag: false, a_off: true, a_null: something, a_flavor: blue, a_maybe: given, a_list: [], a_fixed: ignored}",
		"sparse": "{a_empty: full, a_none: [z], a_users: [{name: cy, extra: 1}], a_derived: own, a_set: host, a_fact: early, a_color: ignored}",
	}
}

func (a *author) pick(all ...string) string { return all[a.IntN(len(all))] }

func (a *author) name(kind string) string {
	a.count++
	return kind + strconv.Itoa(a.count)
}

// text returns an expression whose value is printed.
func (a *author) text() string {
	all := []string{
		"a_text", "a_empty", "a_number", "a_derived", "a_late", "a_colored", "a_color", "a_shade", "a_fixed", "a_set", "a_set", "inventory_hostname",
		"a_maybe | default('none')", "a_fact | default(a_text)", "a_list | join('+')", "a_text | upper", "a_number + 1", "a_text ~ a_number",
		"'on' if a_flag else 'off'", "a_off | ternary(a_text, 'no')", "a_text | regex_replace('o', '0')", "a_users | length", "ansible_system",
	}
	for _, r := range a.results {
		if kind, name, _ := strings.Cut(r, " "); kind == "shell" {
			all = append(all, name+".stdout", name+".stdout", name+".rc")
		}
	}
	return a.pick(slices.Concat(all, a.items, a.items, a.items)...)
}

func (a *author) condition() string {
	all := []string{
		"a_flag", "not a_off", "a_off | bool", "a_text == 'one'", "a_number > 1", "a_empty | length > 0", "a_maybe is defined", "a_fact is not defined",
		"a_null is none", "'x' in a_list", "a_none | length == 0", "a_flavor in ['red', 'green']", "a_set == 'before'", "a_set != 'before'",
		"a_maybe is defined and a_maybe == 'given'", "a_text is match('^o.e')", "a_color == 'r'", "a_late == 'unset!'",
	}
	for _, r := range slices.Concat(a.results, a.results, a.results) {
		switch kind, name, _ := strings.Cut(r, " "); kind {
		case "stat":
			all = append(all, name+".stat.exists", "not "+name+".stat.exists")
		case "shell":
			all = append(all, "'o' in "+name+".stdout", name+".rc == 0")
		default:
			all = append(all, name+" is changed", name+".changed", name+" is skipped", "not "+name+".changed")
		}
	}
	for _, item := range a.items {
		all = append(all, "("+item+" | string) != 'x'")
	}
	if a.IntN(5) == 0 {
		return a.pick(all...) + a.pick(" and ", " or ") + a.pick(all...)
	}
	return a.pick(all...)
}

// tasks returns a list of tasks, each on a line.
func (a *author) tasks(n, depth int) (all string) {
	for range n {
		all += "- " + strings.ReplaceAll(strings.TrimSuffix(a.task(depth), "\n"), "\n", "\n  ") + "\n"
	}
	return all
}

func (a *author) task(depth int) (task string) {
	results, items := a.results, a.items
	defer func() { a.items = items }()
	kind := a.pick("copy", "copy", "template", "shell", "log", "log", "stat", "set", "set", "block", "rescue", "include", "import", "flush", "vars")
	nests := slices.Contains([]string{"block", "rescue", "include", "import"}, kind)
	if nests && depth > 1 {
		kind, nests = "log", false
	}
	var suffix string
	if slices.Contains([]string{"copy", "template", "log", "include"}, kind) && a.IntN(3) == 0 {
		variable := map[bool]string{true: a.name("outer"), false: "item"}[kind == "include"]
		loop := a.IntN(4)
		task += []string{`loop: "{{ a_list }}"`, `with_items: [p, "{{ a_text }}"]`, `loop: "{{ a_users }}"`, `loop: [{name: m, shell: k}, {name: n}]`}[loop] + "\nloop_control: {loop_var: " + variable + "}\n"
		a.items = append(slices.Clip(items), variable)
		if loop > 1 {
			a.items = append(slices.Clip(items), variable+".name", variable+".shell | default('bash')")
		}
		suffix = "{{ " + a.items[len(items)] + " }}"
	}
	conditional := kind != "flush" && a.IntN(5) < 2
	if conditional {
		task += fmt.Sprintf("when: %q\n", a.condition())
	}
	if (nests || kind == "template") && a.IntN(3) == 0 {
		name := a.name("local")
		task += fmt.Sprintf("vars: {%s: %q}\n", name, "<{{ "+a.pick("a_text", "a_set", "a_late")+" }}>")
		a.items = append(slices.Clip(a.items), name)
	}
	name := a.name(kind)
	value := "{{ " + a.text() + " }} {{ " + a.text() + " }}."
	register := func() {
		if suffix == "" && (!conditional || kind == "copy" || kind == "template") && a.IntN(3) > 0 {
			task, a.results = task+"register: "+name+"\n", append(slices.Clip(a.results), kind+" "+name)
		}
	}
	switch dest := "{{ root }}/" + name + suffix; kind {
	case "copy", "template":
		source := fmt.Sprintf("content: %q", value)
		if kind == "template" {
			source, a.files["templates/"+name+".j2"] = "src: "+name+".j2", value+"\n{% if "+a.condition()+" %}yes{% endif %}\n"
		}
		task += fmt.Sprintf("%s: {%s, dest: %q, mode: '0644'}\n", kind, source, dest) + a.pick("", "", "notify: first\n", "notify: [second, topic]\n")
		register()
	case "shell":
		task += fmt.Sprintf("shell: %q\nchanged_when: false\n", "echo '"+value+"'")
		register()
	case "log":
		task += fmt.Sprintf("shell: %q\n", "echo '"+name+" "+value+"' >> {{ root }}/log")
	case "stat":
		task += "stat: {path: '{{ root }}/log'}\n"
		register()
	case "set":
		task += fmt.Sprintf("set_fact: {%s: %q}\n", a.pick("a_fact", "a_set", "a_maybe"), a.pick("constant", "={{ "+a.text()+" }}"))
	case "vars":
		task += "include_vars: " + a.pick("red.yml", "blue.yml") + "\n"
	case "flush":
		task += "meta: flush_handlers\n"
	case "block":
		task += "block:\n" + a.tasks(1+a.IntN(3), depth+1)
	case "rescue":
		task += "block:\n" + a.tasks(1, depth+1) + "- shell: " + a.pick("exit 1", "exit 0") + "\n"
		a.results = results
		task += a.tasks(1, depth+1)
		a.results = results
		task += "rescue:\n" + a.tasks(1, depth+1)
		a.results = results
		task += "always:\n" + a.tasks(1, depth+1)
	default:
		a.files["tasks/"+name+".yml"] = a.tasks(1+a.IntN(3), depth+1)
		task += kind + "_tasks: " + name + ".yml\n"
	}
	if nests && (conditional || suffix != "" || kind == "rescue") { // only what a skipped task registers is left
		a.results = slices.DeleteFunc(slices.Clone(a.results), func(r string) bool {
			return !slices.Contains(results, r) && (kind != "block" && kind != "import" || strings.HasPrefix(r, "s"))
		})
	}
	return task
}

// randomRole writes the role of a seed below dir, and converts it.
func randomRole(t *testing.T, dir string, seed uint64) sample {
	t.Helper()
	a := &author{Rand: rand.New(rand.NewPCG(seed, 0)), files: map[string]string{
		"defaults/main.yml": randomDefaults,
		"vars/main.yml":     `a_fixed: "fixed {{ a_text }}"`,
		"vars/red.yml":      "a_color: r\na_shade: 'dark {{ a_color }}'\n",
		"vars/blue.yml":     "a_color: b\na_shade: 'light {{ a_set }}'\n",
	}}
	log := func(name string) string {
		return fmt.Sprintf("- name: %s\n  shell: %q\n", name, "echo '"+name+" {{ "+a.text()+" }}' >> {{ root }}/log")
	}
	a.files["handlers/main.yml"] = log("first") + log("second") + a.pick("", "  when: a_flag\n") + log("third") + "  listen: topic\n"
	a.files["tasks/main.yml"] = "- include_vars: '{{ a_flavor }}.yml'\n" + a.tasks(4+a.IntN(6), 0)
	one := sample{name: fmt.Sprintf("random_%d", seed), states: map[string]string{}}
	one.role = filepath.Join(dir, "roles", one.name)
	for name, text := range a.files {
		write(t, filepath.Join(one.role, name), text)
	}
	for host, variables := range randomHosts() {
		one.states[host] = fmt.Sprintf("mkdir -p ../host_vars; echo '%s' > ../host_vars/%s.yml", variables, host)
	}
	var err error
	one.port, err = convert.Role(one.role, convert.Options{Loader: project.NewLoader(project.Options{}), Package: "port"})
	if err != nil {
		t.Fatalf("seed %d: %v\n%s", seed, err, slices.Collect(maps.Values(a.files)))
	}
	return one
}

func TestRandomRolesConvertTheSameEachTime(t *testing.T) {
	dir := t.TempDir()
	for seed := range uint64(10) {
		if first, second := randomRole(t, dir, seed), randomRole(t, dir, seed); !reflect.DeepEqual(first.port, second.port) {
			t.Errorf("seed %d: two conversions differ", seed)
		}
	}
}
