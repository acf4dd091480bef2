package playtest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// variable is a default of the role app, with what a site may have in its place, separated by "; ". A
// port must take the ordinary values. It may refuse the odd ones.
type variable struct{ name, byDefault, ordinary, odd string }

func variables() []variable {
	const none = `null; "{{ omit }}"; "{{ vault_missing }}"`
	return []variable{
		{"app_dir", `"{{ root }}/by-app"`, `"{{ root }}/by-app-site/"; "{{ root }}//by-app/./x"; "{{ root }}/by-app-{{ app_user }}"`, `"{{ vault_missing }}"`},
		{"app_mode", `"0640"`, `"u=rw,g=r"; 0600; "755"; null; "{{ omit }}"`, `"{{ vault_missing }}"`},
		{"app_port", "80", `443; "443"; "027"; 1m; "*/15"; 1.5; 0`, none + "; [1]"},
		{"app_name", "shop", `""; "a b"; "8"; "{{ app_user }}-x"; "False"`, none + "; 8; false"},
		{"app_user", "app", "www; \"{{ shared | default('nobody') }}\"", "null"},
		{"app_tls", "false", "true; yes", none + `; "false"; "yes"; 1`},
		{"app_debug", "false", `true; ""; "yes"; "false"; 1; null`, `"{{ omit }}"`},
		{"app_force", "true", `false; "no"; 0`, none + `; ""`},
		{"app_names", "[a, b]", `[[a, c], d]; single; [1, 2]; []`, `"{{ vault_missing }}"`},
		{"app_list", "[x, y]", `[1, "02"]; []; [z]`, none + `; "a,b"; [x, null]`},
		{"app_users", "[{name: ann, shell: sh}, {name: bob}]", `[{name: 5, extra: [1]}]; []`, none + "; [{name: cy, shell: null}]"},
		{"app_null", "null", `given; ""; 0`, `"{{ omit }}"`},
		{"app_maybe", "", `given; 3`, none},
	}
}

// author writes a random project.
type author struct {
	*rand.Rand
	files   map[string]string
	count   int
	names   []string // of the tasks at which a run can start
	results []string
	items   []string // expressions for the variables of the loops around
}

func (a *author) pick(all ...string) string { return all[a.IntN(len(all))] }

func (a *author) oneIn(n int) bool { return a.IntN(n) == 0 }

// text returns an expression whose value is printed.
func (a *author) text() string {
	return a.pick(slices.Concat(a.items, a.items, a.items, []string{
		"app_port", "app_port", "app_name", "app_name", "app_user", "app_name | upper", "app_name ~ app_port", "app_port | int + 1", "app_list | join('+')",
		"'https' if app_tls else 'http'", "app_tls | ternary(app_name, 'no')", "app_maybe | default('none')", "app_maybe | default(app_port)",
		"app_users | length", "shared | default('unset')", "app_home", "app_tls", "app_name if app_debug | bool else app_user",
	})...)
}

func (a *author) condition() string {
	all := []string{
		"app_tls", "not app_tls", "app_debug | bool", "not app_debug | bool", "app_port == 443", "app_port | int > 1", "app_name == 'shop'",
		"app_name == '8'", "app_name | length > 0", "app_maybe is defined", "app_maybe is not defined", "app_null is none", "'x' in app_list",
		"app_list | length > 0", "app_user in ['app', 'www']", "app_name != app_user", "shared is defined", "early is defined and early is changed",
	}
	for _, name := range a.results {
		all = append(all, name+" is defined and "+name+" is changed")
	}
	for _, item := range a.items {
		all = append(all, item+" != 1", item+" != 'x'")
	}
	return a.pick(all...)
}

func (a *author) tasks(n, depth int) (all string) {
	for range n {
		all += "- " + strings.ReplaceAll(strings.TrimSuffix(a.task(depth), "\n"), "\n", "\n  ") + "\n"
	}
	return all
}

// loop returns the keyword, and adds the expressions for its item.
func (a *author) loop() string {
	switch a.IntN(4) {
	case 0:
		a.items = []string{"item"}
		return "with_items: \"{{ app_names }}\"\n"
	case 1:
		a.items = []string{"item"}
		return "loop: \"{{ app_list }}\"\n"
	case 2:
		a.items = []string{"item.name", "item.shell | default('bash')"}
		return "loop: \"{{ app_users }}\"\n"
	}
	a.items = []string{"item"}
	return "loop: [p, \"{{ app_user }}\"]\n"
}

func (a *author) task(depth int) (task string) {
	kinds := strings.Fields("copy copy copy template template file file log log log line set vars fail flush block rescue import include")
	if depth > 1 {
		kinds = kinds[:len(kinds)-4]
	}
	kind := a.pick(kinds...)
	a.count++
	name := kind + strconv.Itoa(a.count)
	dest := "{{ app_dir }}/" + name
	if slices.Contains([]string{"copy", "template", "log"}, kind) && a.oneIn(3) {
		task = a.loop()
		dest += "-{{ " + a.items[0] + " }}"
		defer func() { a.items = nil }()
	}
	isConditional := kind != "flush" && a.oneIn(3)
	if isConditional {
		task += fmt.Sprintf("when: %q\n", a.condition())
	}
	if slices.Contains([]string{"copy", "file", "log", "set"}, kind) {
		task = "name: Do " + name + "\n" + task
		if depth == 0 && !isConditional && a.items == nil {
			a.names = append(a.names, "Do "+name)
		}
	}
	return task + a.action(kind, name, dest, depth)
}

func (a *author) action(kind, name, dest string, depth int) string {
	text := a.pick("{{ "+a.text()+" }} {{ "+a.text()+" }}.", "{{ "+a.text()+" }}\n")
	mode := a.pick("", "", "", ", mode: '0604'", ", mode: '{{ app_mode }}'")
	switch kind {
	case "copy":
		return fmt.Sprintf("copy: {content: %q, dest: %q%s%s}\n", text, dest, mode, a.pick("", ", force: '{{ app_force }}'")) + a.keywords(name)
	case "template":
		a.files["roles/app/templates/"+name+".j2"] = text + "\n{% if " + a.condition() + " %}yes{% endif %}\n"
		return fmt.Sprintf("template: {src: %s.j2, dest: %q%s}\n", name, dest, mode) + a.keywords(name)
	case "file":
		return fmt.Sprintf("file: {path: %q, state: directory%s}\n", dest, mode) + a.keywords(name)
	case "line":
		return fmt.Sprintf("lineinfile: {path: '{{ app_dir }}/lines', line: %q, create: true%s}\n", "<{{ "+a.text()+" }}>", mode)
	case "log":
		return logs("by-app "+name+" {{ "+a.text()+" }}") + a.keywords(name)
	case "set":
		return fmt.Sprintf("set_fact: {%s: %s}\n", a.pick("shared", "release", "app_user", "done"), a.pick("false", "0", "[]", "set", `"={{ app_name }}"`))
	case "vars":
		return "include_vars: own.yml\n"
	case "fail":
		return a.pick("command: /bin/false\n", "command: /bin/false\nignore_errors: true\n", "assert: {that: not app_tls}\n")
	case "flush":
		return "meta: flush_handlers\n"
	case "block":
		return "block:\n" + a.tasks(1+a.IntN(3), depth+1)
	case "rescue":
		return "block:\n" + a.tasks(2, depth+1) + "- command: /bin/false\nrescue:\n" + a.tasks(1, depth+1) + "always:\n" + a.tasks(1, depth+1)
	}
	a.files["roles/app/tasks/"+name+".yml"] = a.tasks(1+a.IntN(3), depth+1)
	return kind + "_tasks: " + name + ".yml\n"
}

func (a *author) keywords(name string) string {
	if a.oneIn(6) {
		a.results = append(a.results, name)
		return "register: " + name + "\n"
	}
	return a.pick("", "", "", "", "notify: restart app\n", "notify: certs changed\n", "notify: reload other\n", "notify: constant\n", "vars: {app_name: own}\n")
}

func logs(text string) string { return fmt.Sprintf("shell: %q\n", "echo '"+text+"' >>{{ root }}/log") }

// dump returns a task that writes what the play knows.
func (a *author) dump(name string) string {
	text := "{{ [shared | default('-'), release, done | default('-'), service | default('-'), app_user | default('-')"
	for _, result := range a.results {
		text += fmt.Sprintf(", %s is defined, %[1]s.changed | default('-'), %[1]s.skipped | default('-')", result)
	}
	return fmt.Sprintf("{copy: {dest: '{{ root }}/%s', content: %q}}", name, text+"] | to_json }}")
}

// play returns a playbook with some values of a site, and the variables whose values are odd.
func (a *author) play() (playbook string, odd []string) {
	values := "release: live"
	for _, v := range variables() {
		switch n := a.IntN(30); {
		case n == 0:
			odd = append(odd, v.name)
			values += ", " + v.name + ": " + a.pick(strings.Split(v.odd, "; ")...)
		case n < 12:
			values += ", " + v.name + ": " + a.pick(strings.Split(v.ordinary, "; ")...)
		}
	}
	playbook = "- hosts: all\n  gather_facts: false\n  vars: {" + values + "}\n"
	if a.oneIn(4) {
		playbook += "  module_defaults: {" + a.pick("copy: {mode: '0600'}", "template: {mode: 0660}, file: {mode: '0750'}", "lineinfile: {mode: '0600'}, shell: {chdir: /}") + "}\n"
	}
	switch a.IntN(4) {
	case 0:
		playbook += "  roles: [before, app, app, after]\n"
	case 1:
		playbook += "  roles: [before, {role: app, app_user: given}, after]\n"
	default:
		playbook += "  tasks:\n    - import_role: {name: before}\n    - block: [" + a.pick("import", "import", "include") + "_role: {name: app}]\n" +
			"      rescue: [" + a.dump("rescued") + "]\n    - import_role: {name: after}\n"
	}
	return playbook + "- {hosts: all, gather_facts: false, vars: {release: later}, tasks: [" + a.dump("later") + "]}\n", odd
}

// randomSite returns the project of a seed: three roles, and playbooks with different values.
func randomSite(seed uint64) site {
	a := &author{Rand: rand.New(rand.NewPCG(seed, 0)), files: map[string]string{
		"roles/app/vars/own.yml":         "{service: own, app_user: included}",
		"roles/after/vars/own.yml":       "{service: other}",
		"roles/before/tasks/main.yml":    "- {copy: {dest: '{{ root }}/early', content: x}, register: early}\n",
		"roles/app/defaults/main.yml":    "root: /nonexistent\napp_home: '/home/{{ app_user }}'\n",
		"roles/before/handlers/main.yml": "- name: reload other\n  listen: certs changed\n  " + logs("other"),
	}}
	for _, v := range variables() {
		if v.byDefault != "" {
			a.files["roles/app/defaults/main.yml"] += v.name + ": " + v.byDefault + "\n"
		}
	}
	a.files["roles/before/tasks/main.yml"] += a.pick("", "- set_fact: {shared: before}\n")
	a.files["roles/app/meta/main.yml"] = "allow_duplicates: " + a.pick("true", "false")
	a.files["roles/app/handlers/main.yml"] = "- name: restart app\n  " + logs("by-app restart {{ app_user }}") + a.pick("", "  when: app_debug | bool\n") +
		"- name: reload app\n  listen: certs changed\n  " + logs("by-app reload") + "- {name: constant, command: 'true'}\n"
	a.files["roles/app/tasks/main.yml"] = "- file: {path: '{{ app_dir }}', state: directory}\n" + a.tasks(3+a.IntN(7), 0)
	a.files["roles/after/tasks/main.yml"] = a.pick("", "- include_vars: own.yml\n") + a.pick("", "- set_fact: {app_user: late}\n") + "- " + a.dump("after") + "\n" +
		a.pick("", "- {command: 'true', notify: restart app}\n", "- {command: 'true', notify: certs changed}\n")
	s := site{name: fmt.Sprint("seed", seed), files: a.files}
	for i := range 3 {
		name := fmt.Sprintf("site%d.yml", i)
		r := run{args: []string{name}}
		a.files[name], r.refusals = a.play()
		switch n := a.IntN(10); {
		case n == 0:
			r.args, r.refusals = append(r.args, "-e", "app_tls=false"), append(r.refusals, "app_tls")
		case n == 1:
			r.args = append(r.args, "-e", "app_port=443 app_debug=true app_user=extra app_name=extra")
		case n == 2 && len(a.names) > 0 && !strings.Contains(a.files[name], "include_role"):
			r.args = append(r.args, "--start-at-task", a.pick(a.names...))
		}
		s.runs = append(s.runs, r)
	}
	return s
}
