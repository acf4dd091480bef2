package interp_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
)

func TestALackingSettingStopsOnlyWhatItAffects(t *testing.T) {
	t.Parallel()
	const legacy = "\n[hrun]\nlegacy_values = yes"
	const reversed = "groups_plugins_play, groups_plugins_inventory, all_plugins_play, all_plugins_inventory, groups_inventory, all_inventory"
	for _, c := range []struct {
		key, value    string
		unaffected    string // a task
		affected      string
		file, content string // that the affected run has too
		early         bool   // it is refused before the first task
	}{
		{key: "fact_caching", value: "yaml", unaffected: `debug: {msg: "{{ ansible_limit | default(other | default(1)) }}"}`, affected: `debug: {msg: "{{ ansible_hostname | default(1) }}"}`},
		{key: "fact_caching", value: "redis", unaffected: "setup: {gather_subset: min}\n- debug: {var: ansible_facts.eth9 is defined}", affected: `debug: {var: "'hostname' in ansible_facts"}`},
		{key: "fact_caching", value: "pickle", unaffected: "set_fact: {seen: 1, cacheable: true}\n- debug: {var: seen}", affected: `{set_fact: {seen: 1, cacheable: true}, when: seen is undefined}`},
		{key: "precedence", value: reversed, unaffected: "debug: {var: same}", affected: "debug: {var: disputed}", early: true},
		{key: "yaml_valid_extensions", value: ".yml, .yaml, .json, .vars", unaffected: "debug: {var: same}", affected: "debug: {var: same}", file: "host_vars/a.vars", content: "same: 2", early: true},
		{key: "playbook_vars_root", value: "all", unaffected: "import_role: {name: r}", affected: "import_role: {name: r}", file: "roles/r/group_vars/all.yml", content: "same: 2", early: true},
		{key: "executable", value: "/bin/sh -l", unaffected: `{shell: "true", when: false}`, affected: `{shell: "true", when: true}`},
		{key: "python_module_rlimit_nofile", value: "100", unaffected: "ping:", affected: `command: "true"`, early: true},
		{key: "poll_interval", value: "0", unaffected: `{command: "true", async: 60, poll: 1}`, affected: `{command: "true", async: 60}`, early: true},
		{key: "plugin_filters_cfg", value: "rejected.yml", unaffected: "ping:", affected: "ping:", file: "rejected.yml", content: "module_rejectlist: [ping]", early: true},
		{key: "vault_encrypt_salt", value: "pepper", unaffected: `debug: {var: "'a' | vault('b', salt='c')"}`, affected: `debug: {var: "'a' | vault('b')"}`, early: true},
		{key: "allow_embedded_templates", value: "no", unaffected: `{ping: , when: "same == 1"}`, affected: `{ping: , when: "'1' == '{{ same }}'"}`, early: true},
		{key: "null_representation", value: "nil" + legacy, unaffected: `debug: {msg: "{{ 1 }}"}`, affected: `{debug: {msg: "{{ nothing }}"}, vars: {nothing: null}}`},
		{key: "allow_unsafe_lookups", value: "yes" + legacy, unaffected: `debug: {msg: "{{ lookup('file', 'hosts') }}"}`, affected: `debug: {msg: "{{ lookup('file', 'site.yml') }}"}`},
		{key: "proxy_command", value: "false\n[defaults]\ntransport = paramiko", unaffected: "ping:", affected: "{ping: , vars: {ansible_connection: ssh}}"},
	} {
		t.Run(c.key+"="+c.value, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("group_vars/all.yml", "{same: 1, disputed: all, ansible_connection: local}")
			l.write("group_vars/ungrouped.yml", "{same: 1, disputed: group}")
			l.write("roles/r/tasks/main.yml", "- debug: {var: same}")
			section := "[defaults]\n"
			if c.key == "proxy_command" {
				section = "[paramiko_connection]\n"
			}
			config := section + c.key + " = " + c.value
			const first = "\ntasks:\n- copy: {dest: \"{{ playbook_dir }}/made\", content: a}\n- "

			l.useConfig(config)
			l.apply(l.play(first + c.unaffected))
			l.expect(l.read("made"), "a")

			l.must(os.Remove(l.dir + "/made"))
			if c.file != "" {
				l.write(c.file, c.content)
			}
			l.useConfig(config)
			book := l.play(first + c.affected)
			l.fails("ansible.cfg:2: "+c.key+" is not supported", book)
			if started := l.read("made") != ""; started == c.early {
				t.Errorf("the first task has run: %t", started)
			}
			_, err := l.filter.Build(program.WithBuild(l.Context(), func(b *program.Build) { b.Listing = true }), nil, l.inv, nil, book)
			l.must(err)
		})
	}
}

func TestPluginThatReplacesABuiltinOneStopsOnlyWhatUsesIt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ plugin, play, want string }{
		"strategy":         {"strategy_plugins/linear", "", "refused"},
		"another strategy": {"strategy_plugins/linear", "strategy: free", "debug=ok"},
		"connection":       {"connection_plugins/ssh", "tasks: [ping: ]", "refused"},
		"no connection":    {"connection_plugins/ssh", "", "debug=ok"},
		"conditional":      {"connection_plugins/ssh", "tasks: [{ping: , when: true}]", "debug=ok ping=failed refused"},
		"become":           {"become_plugins/sudo", "become: true\ntasks: [ping: ]", "refused"},
		"become of a task": {"become_plugins/sudo", "tasks: [ping: , {ping: , become: true}]", "debug=ok ping=ok ping=failed refused"},
		"overridden":       {"become_plugins/sudo", "become: true\ntasks: [{ping: , become: false}]", "debug=ok ping=ok"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write(c.plugin+".py", "")
			r, err := l.try(applies, l.play("\npre_tasks: [debug: ]\n"+c.play))
			got := r.results()
			if err != nil {
				l.contains(err, c.plugin)
				got += " refused"
			}
			l.expect(strings.TrimSpace(got), c.want)
		})
	}
}

func TestOnlyTheInventoryTurnsTheHostRecordOff(t *testing.T) {
	l := newLab(t, "a")
	l.setVariables("hrun_record: false")
	l.expect(fmt.Sprint(l.apply(l.tasks("ping: ")).Warnings), "[]")
	l.contains(l.apply(l.tasks("{ping: , vars: {hrun_record: true}}")).Warnings, "site.yml:3", "hrun_record has no effect in a play")
}
