package prune_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
)

// edit is a playbook that is applied, and what becomes of it. Each also loses a role that writes the
// file "old", unless it is a whole playbook, so a case in which nothing is ever found does not pass.
type edit struct {
	files         map[string]string // of the project
	before, after string
	host          func(*lab) // runs between the two; may be nil
	listed        string     // besides "old"; the paths without a reason are pruned
	keepsOld      bool       // even that is in doubt
}

const admins = `{name: Sudoers, FILE(sudoers-{{ item }}), loop: "{{ admins }}", vars: {admins: `

const (
	leftOut  = " (its task may only have been left out)"
	varies   = " (its task may name other things in each run)"
	unloaded = " (the variables of its task may not have been loaded)"
)

const includesRules = `{copy: {content: "include rules.conf;", dest: "{{ r }}/main.conf"}}`

func found() map[string]edit {
	return map[string]edit{
		"an item leaves a loop":       {before: admins + `[alice, bob]}}`, after: admins + `[alice]}}`, listed: "sudoers-bob"},
		"the last item leaves a loop": {before: admins + `[bob]}, when: item != ""}`, after: admins + `[]}, when: item != ""}`, listed: "sudoers-bob"},
		"another item is skipped": {
			before: admins + `[alice, bob, carol]}}`, after: admins + `[alice, carol]}, when: item != "carol"}`, listed: "sudoers-bob",
		},
		"an item leaves the loop of an include": {
			files:  map[string]string{"admin.yml": `[{FILE(sudoers-{{ item }})}]`},
			before: `{include_tasks: admin.yml, loop: [alice, bob]}`, after: `{include_tasks: admin.yml, loop: [alice]}`, listed: "sudoers-bob",
		},
		"the list has a salted password": {
			before: `{FILE(sudoers-{{ item.n }}), loop: [{n: al, p: "{{ 'x' | password_hash }}"}, {n: bob}]}`,
			after:  `{FILE(sudoers-{{ item.n }}), loop: [{n: al, p: "{{ 'x' | password_hash }}"}]}`, listed: "sudoers-bob",
		},
		"a fact names the include": {
			files:  map[string]string{"Linux.yml": `[{FILE(sudoers-{{ item }}), loop: "{{ admins }}"}]`},
			before: `{setup: {gather_subset: min}}, {include_tasks: "{{ ansible_system }}.yml", vars: {admins: [alice, bob]}}`,
			after:  `{setup: {gather_subset: min}}, {include_tasks: "{{ ansible_system }}.yml", vars: {admins: [alice]}}`, listed: "sudoers-bob",
		},
		"a role is also in a play for others": {
			files: map[string]string{"roles/sudo/tasks/main.yml": `[{name: Sudoers, FILE(sudoers-{{ item }}), loop: "{{ admins }}"}]`},
			before: "- {hosts: a, gather_facts: false, roles: [{role: sudo, admins: [alice, bob]}]}\n" +
				"- {hosts: db, gather_facts: false, roles: [{role: sudo, admins: [bob]}]}",
			after: "- {hosts: a, gather_facts: false, roles: [{role: sudo, admins: [alice]}]}\n" +
				"- {hosts: db, gather_facts: false, roles: [{role: sudo, admins: [bob]}]}",
			listed: "sudoers-bob",
		},
		"a play is removed": {
			before: "- {name: One, hosts: all, gather_facts: false, tasks: [{FILE(f)}]}\n- {name: Two, hosts: all, gather_facts: false, tasks: [{FILE(g)}]}",
			after:  "- {name: One, hosts: all, gather_facts: false, tasks: [{FILE(f)}]}", listed: "g",
		},
		"a task moves its file":   {before: `{name: T, FILE(f)}`, after: `{name: T, FILE(g)}`, listed: "f"},
		"another task is skipped": {before: `{FILE(f)}`, after: `{FILE(g), when: false}`, listed: "f"},
		"a link goes, not its target": {
			before: `{FILE(f)}, {file: {state: link, src: "{{ r }}/f", dest: "{{ r }}/l"}}`, after: `{FILE(f)}`, listed: "l",
		},
		"implied directories":       {before: `{file: {path: "{{ r }}/d/e", state: directory}}, {FILE(d/e/f)}`, listed: "d/e/f, d/e, d"},
		"a name with strange bytes": {before: `{FILE(-a *[b]'\\c ==> d)}`, listed: `-a *[b]'\c ==> d`},
		"a file leaves a copied tree": {
			files:  map[string]string{"src/alice": "x", "src/bob": "x", "src/carol": "x"},
			before: `{copy: {src: src/, dest: "{{ r }}/d/"}}`, after: `{copy: {src: src/, dest: "{{ r }}/d/"}}`,
			host: func(l *lab) { l.must(os.Remove(l.project + "/src/bob")) }, listed: "d/bob",
		},
		"its include goes too":      {before: `{FILE(rules.conf)}, ` + includesRules, listed: "main.conf, rules.conf"},
		"its include is rewritten":  {before: `{FILE(rules.conf)}, ` + includesRules, after: `{FILE(main.conf)}`, listed: "rules.conf"},
		"a longer name is included": {before: `{FILE(s.conf)}, ` + includesRules, after: includesRules, listed: "s.conf"},
		"it was removed by hand":    {before: `{FILE(f)}`, host: func(l *lab) { l.must(os.Remove(l.root + "/f")) }},
	}
}

func onlyNamed() map[string]edit {
	return map[string]edit{
		"edited": {before: `{FILE(f)}`, host: func(l *lab) { l.write(l.root+"/f", "y") }, listed: "f (it was edited on the host)"},
		"another mode": {
			before: `{FILE(f)}`, host: func(l *lab) { l.must(os.Chmod(l.root+"/f", 0o400)) }, listed: "f (it was edited on the host)",
		},
		"edited, and then changed by hrun": {
			before: `{lineinfile: {path: "{{ r }}/f", line: one, create: true}}`,
			host: func(l *lab) {
				l.write(l.root+"/f", "by hand\n")
				l.apply()
			},
			listed: "f (it was edited on the host)",
		},
		"a file of the play stays": {
			before: `{FILE(existing)}, {FILE(f)}`, listed: "existing (it existed before hrun changed it), f (existing of the same play stays)",
		},
		"an item of its loop stays": {before: `{FILE({{ item }}), loop: [existing, f]}`, listed: "existing (it existed before hrun changed it), f"},
		"it is still included":      {before: `{FILE(rules.conf)}, ` + includesRules, after: includesRules, listed: "rules.conf (main.conf refers to it)"},
		"the data of its role stays": {
			files:  map[string]string{"roles/db/tasks/main.yml": `[{file: {path: "{{ r }}/d", state: directory}}, {FILE(key)}]`},
			before: `{import_role: {name: db}}`, host: func(l *lab) { l.write(l.root+"/d/table", "rows") },
			listed: "d (it is not empty), key (d of the same role stays)",
		},
		"playbook_dir in its source": {
			before: `{copy: {src: "{{ playbook_dir }}/hosts", dest: "{{ r }}/{{ item }}"}, loop: [al, bob]}`,
			after:  `{copy: {src: "{{ playbook_dir }}/hosts", dest: "{{ r }}/{{ item }}"}, loop: [al]}`, listed: "bob" + varies,
		},
		"existed before": {before: `{FILE(existing)}`, listed: "existing (it existed before hrun changed it)"},
		"a directory with another file": {
			before: `{file: {path: "{{ r }}/d", state: directory}}, {FILE(d/f)}`,
			host:   func(l *lab) { l.write(l.root+"/d/.mine", "") }, listed: "d/f, d (it is not empty)",
		},
		"a directory with an edited file": {
			before: `{file: {path: "{{ r }}/d", state: directory}}, {FILE(d/f)}`,
			host:   func(l *lab) { l.write(l.root+"/d/f", "y") }, listed: "d/f (it was edited on the host), d (it is not empty)",
		},
		"a date in its directory": {
			before: `{copy: {src: hosts, dest: "{{ r }}/20250131/"}}`, listed: "20250131/hosts (its name has a date, like that of a backup or a release)",
		},
		"a date in its name": {before: `{FILE(dump-2025-01-31)}`, listed: "dump-2025-01-31 (its name has a date, like that of a backup or a release)"},
	}
}

func kept() map[string]edit {
	const stat = `{stat: {path: "{{ r }}/f"}, register: s}, `
	const waits = `{command: echo, register: c}, `
	inc := map[string]string{"inc.yml": `[{FILE(f)}]`, "other.yml": "[]"}
	const more = `{FILE({{ item }}), loop: "{{ more | default([]) }}"}`
	sources := map[string]string{"src/more.yml": "more: [f]", "inc.yml": `[{FILE(f)}]`}
	// The playbook stays as it is, but the checkout lacks a directory.
	withoutSources := func(listed, tasks string) edit {
		return edit{files: sources, before: tasks, after: tasks, listed: listed, host: func(l *lab) { l.must(os.RemoveAll(l.project + "/src")) }}
	}
	const setByHandler = "- {hosts: all, gather_facts: false, tasks: [{FILE(g), notify: h}], handlers: [{name: h, set_fact: {more: [f]}}], post_tasks: [" + more + "]}"
	return map[string]edit{
		"a glob without matches":        withoutSources("d/more.yml"+leftOut, `{copy: {src: "{{ item }}", dest: "{{ r }}/d/"}, with_fileglob: ["src/*"]}`),
		"a tree with a hidden failure":  withoutSources("", `{copy: {src: src/, dest: "{{ r }}/d/"}, failed_when: false}`),
		"variables, an ignored failure": withoutSources("f"+unloaded, `{include_vars: src/more.yml, ignore_errors: true}, `+more),
		"variables, a hidden failure":   withoutSources("f"+unloaded, `{include_vars: src/more.yml, failed_when: false}, `+more),
		"variables for an include": withoutSources("",
			`{include_vars: src/more.yml, ignore_errors: true}, {include_tasks: inc.yml, loop: "{{ more | default([]) }}"}`),
		"variables after a failure": withoutSources("f"+unloaded,
			`{block: [{debug: {msg: "{{ lookup('file', 'src/more.yml') }}"}}, {include_vars: src/more.yml}], rescue: [{debug: {}}]}, `+more),
		"facts that are not gathered": {
			listed: "fTrue" + unloaded,
			before: `{setup: {gather_subset: min}}, {FILE(f{{ ansible_system is defined }})}`,
			after:  `{setup: {gather_subset: wrong}, ignore_errors: true}, {FILE(f{{ ansible_system is defined }})}`,
		},
		"a list that a handler sets": {before: setByHandler, after: setByHandler, listed: "f" + varies},
		"the environment names the variables": {
			files:  sources,
			before: `- {hosts: all, gather_facts: false, vars_files: ["src/more{{ lookup('env', 'UNSET') }}.yml"], tasks: [` + more + "]}",
			after:  "- {hosts: all, gather_facts: false, tasks: [" + more + "]}",
		},

		"when":                       {before: `{name: T, FILE(f)}`, after: `{name: T, FILE(f), when: false}`},
		"skipped and renamed":        {before: `{name: T, FILE(f)}`, after: `{name: U, template: {src: none, dest: "{{ r }}/./f"}, when: false}`},
		"skipped with a new path":    {before: `{name: T, FILE(f)}`, after: `{name: T, FILE(g), when: false}`, listed: "f" + leftOut},
		"skipped, undefined name":    {before: `{name: T, FILE(f-1)}`, after: `{name: U, FILE(f-{{ n }}), when: n is defined}`, listed: "f-1" + leftOut},
		"skipped with an empty loop": {before: admins + `[bob]}}`, after: admins + `[]}, when: false}`},
		"a skipped item":             {before: admins + `[al, bob]}}`, after: admins + `[al, bob]}, when: item == "al"}`},
		"break_when":                 {before: admins + `[al, bob]}}`, after: admins + `[al, bob]}, loop_control: {break_when: true}}`},
		"the tag never":              {before: `{FILE(f)}`, after: `{FILE(f), tags: never}`},
		"only if it is missing":      {before: stat + `{FILE(f), when: not s.stat.exists}`, after: `{FILE(f), when: false}`},
		"creates":                    {before: `{FILE(f)}`, after: `{command: {cmd: "false", creates: "{{ r }}/f"}}`},
		"read by a command":          {before: `{FILE(f)}`, after: `{command: "cat {{ r }}/f"}`},
		"read by a skipped command":  {before: `{FILE(f)}`, after: `{shell: "cat {{ r }}/f", when: false}`},
		"beside an undefined word":   {before: `{FILE(f)}`, after: `{shell: "cat {{ r }}/f {{ extra }}", when: extra is defined}`},
		"in a skipped argv":          {before: `{FILE(f)}`, after: `{command: {argv: [cat, "{{ r }}/f"]}, when: false}`},
		"below a skipped chdir":      {before: `{FILE(f)}`, after: `{command: "cat f chdir={{ r }}", when: false}`},
		"a source that overrides":    {before: `{FILE(f)}`, after: `{file: {state: link, src: f, dest: "{{ r }}/l"}, args: {src: g}, when: false}`},
		"a relative target":          {before: `{FILE(f)}`, after: `{file: {state: link, src: f, dest: "{{ r }}/l"}, when: false}`},
		"a skipped link's target":    {before: `{FILE(f)}`, after: `{file: {state: link, src: "{{ r }}/f", dest: "{{ r }}/l"}, tags: never}`},
		"waiting":                    {before: `{name: T, FILE(f)}`, after: waits + `{name: T, FILE({{ c.stdout }}f)}`, listed: "f" + leftOut},
		"a loop that waits":          {before: admins + `[bob]}}`, after: waits + admins + `"{{ c.stdout_lines }}"}}`},
		"an ignored failure":         {before: `{name: T, FILE(f)}`, after: `{name: T, copy: {src: none, dest: "{{ r }}/g"}, ignore_errors: true}`, listed: "f" + leftOut},
		"after a rescued failure":    {before: `{FILE(f)}`, after: `{block: [{fail: {}}, {FILE(f)}], rescue: [{debug: {}}]}`},
		"a rescue that does not run": {before: `{block: [{fail: {}}], rescue: [{FILE(f)}]}`, after: `{block: [{debug: {}}], rescue: [{FILE(f)}]}`},
		"end_play":                   {before: `{FILE(f)}`, after: `{meta: end_play}, {FILE(f)}`, keepsOld: true},
		"end_host":                   {before: `{FILE(f)}`, after: `{meta: end_host}, {FILE(f)}`, keepsOld: true},
		"end_role": {
			files:  map[string]string{"roles/x/tasks/main.yml": `[{meta: end_role, when: ends}, {FILE(f)}]`},
			before: `{import_role: {name: x}, vars: {ends: false}}`, after: `{import_role: {name: x}, vars: {ends: true}}`,
		},
		"a handler": {
			before: "- {hosts: all, gather_facts: false, tasks: [{FILE(g), notify: h}], handlers: [{name: h, FILE(f)}]}",
			after:  "- {hosts: all, gather_facts: false, tasks: [{FILE(g), notify: h}], handlers: [{name: h, FILE(f)}]}",
		},
		"a play for other hosts": {
			listed: "f" + leftOut,
			before: "- {name: One, hosts: all, gather_facts: false, tasks: [{FILE(g)}]}\n- {name: Two, hosts: all, gather_facts: false, tasks: [{FILE(f)}]}",
			after:  "- {name: One, hosts: all, gather_facts: false, tasks: [{FILE(g)}]}\n- {name: Two, hosts: db, gather_facts: false, tasks: [{FILE(f)}]}",
		},
		"a skipped include":          {files: inc, before: `{include_tasks: inc.yml}`, after: `{include_tasks: inc.yml, when: false}`},
		"moved to a skipped include": {files: inc, before: `{name: T, FILE(f)}`, after: `{include_tasks: inc.yml, when: false}`},
		"an include without a name":  {files: inc, before: `{include_tasks: inc.yml}`, after: `{include_tasks: "{{ x }}", when: x is defined}`, keepsOld: true},
		"a result names the include": {
			files: inc, keepsOld: true,
			before: stat + `{include_tasks: "{{ 'other' if s.stat.exists else 'inc' }}.yml"}`,
			after:  `{stat: {path: /}, register: s}, {include_tasks: "{{ 'other' if s.stat.exists else 'inc' }}.yml"}`,
		},
		"renamed":          {before: `{name: T, FILE(f)}`, after: `{name: U, FILE(f)}`},
		"another spelling": {before: `{FILE(f)}`, after: `{file: {path: "{{ r }}/d", state: directory}}, {FILE(d/..//f)}`, host: func(l *lab) { l.must(os.Mkdir(l.root+"/d", 0o755)) }},
		"through a link":   {before: `{FILE(f)}`, after: `{FILE(l/f)}`, host: func(l *lab) { l.must(os.Symlink(".", l.root+"/l")) }},
		"a link on the way": {
			before: `{file: {state: link, src: ., dest: "{{ r }}/l"}}, {file: {state: link, src: l, dest: "{{ r }}/m"}}`, after: `{FILE(m/f)}`,
		},
		"the target of a link": {before: `{FILE(f)}`, after: `{file: {state: link, src: f, dest: "{{ r }}/l"}}`},
		"the source of a copy": {before: `{FILE(f)}`, after: `{copy: {src: "{{ r }}/f", dest: "{{ r }}/g", remote_src: true}}`},
		"part of a tree": {
			before: `{file: {path: "{{ r }}/d", state: directory}}, {FILE(d/f)}`, after: `{file: {path: "{{ r }}/d", state: directory, recurse: true, mode: u+r}}`,
		},
		"the directory of another file": {before: `{file: {path: "{{ r }}/d", state: directory}}`, after: `{FILE(d/f)}`},
		"a random name":                 {before: `{FILE(f{{ 1000000 | random }})}`, listed: "fN" + varies},
		"the clock":                     {before: `{set_fact: {n: "{{ now().microsecond }}"}}, {FILE(f{{ n }})}`, listed: "fN" + varies},
		"the fact of the time":          {before: `{setup: {gather_subset: date_time}}, {FILE(f{{ ansible_facts.date_time.second }})}`, listed: "fN" + varies},
		"the environment":               {before: `{FILE(f{{ e }}), vars: {e: "{{ lookup('env', 'UNSET') }}"}}`, listed: "f" + varies},
		"the output of a command":       {before: `{command: echo 7, register: c}, {FILE(f{{ c.stdout }})}`, listed: "fN" + varies},
		"a list that a result extends": {
			listed: "f" + varies,
			before: stat + `{set_fact: {more: [f]}, when: not s.stat.exists}, {FILE({{ item }}), loop: "{{ more | default([]) }}"}`,
			after:  `{FILE({{ item }}), loop: "{{ more | default([]) }}"}`,
		},
		"the hosts of the run": {before: `{FILE(f{{ item }}), loop: "{{ ansible_play_hosts }}"}`, listed: "fa" + varies},
		"a backup":             {before: `{FILE(f)}, {copy: {content: y, dest: "{{ r }}/f", backup: true}}`, after: `{FILE(f)}`},
	}
}

func TestFound(t *testing.T)     { tryEdits(t, found()) }
func TestOnlyNamed(t *testing.T) { tryEdits(t, onlyNamed()) }
func TestKept(t *testing.T)      { tryEdits(t, kept()) }

func tryEdits(t *testing.T, edits map[string]edit) {
	t.Parallel()
	for name, e := range soak.Entries(t, min(10, len(edits)), edits) {
		t.Run(name, func(t *testing.T) { e.try(newLab(t)) })
	}
}

// numbered matches the names that differ in each run.
var numbered = regexp.MustCompile(`\bf\d+`)

func (e edit) try(l *lab) {
	for name, text := range e.files {
		l.write(name, expand(text))
	}
	l.write(filepath.Join(l.root, "existing"), "")
	l.write("roles/old/tasks/main.yml", expand(`[{name: Old, FILE(old)}]`))
	listed := strings.Split(e.listed, ", ")
	if !strings.HasPrefix(e.before, "- ") {
		e.before = `{FILE(stays)}, {import_role: {name: old}}, ` + e.before
		e.after = `{FILE(stays)}, ` + e.after
		if e.keepsOld {
			listed = append(listed, "old"+leftOut)
		} else {
			listed = append(listed, "old")
		}
	}
	l.tasks(e.before)
	l.apply()
	if e.host != nil {
		e.host(l)
	}
	l.tasks(e.after)

	all := map[string]string{}
	prunable := map[string]string{}
	for _, entry := range listed {
		if entry != "" {
			all[entry] = ""
		}
		if entry != "" && !strings.Contains(entry, " (") && !strings.HasSuffix(entry, ")") {
			prunable[entry] = ""
		}
	}
	got := map[string]string{}
	for entry := range strings.SplitSeq(numbered.ReplaceAllString(l.listed(), "fN"), ", ") {
		got[entry] = ""
	}
	delete(got, "")
	l.expect("listed", missing(got, nil), missing(all, nil))
	l.expect("pruned", l.pruned(), missing(prunable, nil))
}
