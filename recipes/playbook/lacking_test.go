package playbook_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

func TestALackingSettingStopsOnlyWhatItAffects(t *testing.T) {
	t.Parallel()
	const reversed = "groups_plugins_play, groups_plugins_inventory, all_plugins_play, all_plugins_inventory, groups_inventory, all_inventory"
	for _, c := range []struct {
		key, value    string
		unaffected    string // a task
		affected      string
		file, content string // that the affected run has too
		early         bool   // it is refused before the first task
	}{
		{key: "fact_caching", value: "redis", unaffected: "setup: {gather_subset: min}\n- debug: {var: ansible_facts.eth9 is defined}", affected: `debug: {var: "'hostname' in ansible_facts"}`},
		{key: "precedence", value: reversed, unaffected: "debug: {var: same}", affected: "debug: {var: disputed}", early: true},
		{key: "plugin_filters_cfg", value: "rejected.yml", unaffected: "ping:", affected: "ping:", file: "rejected.yml", content: "module_rejectlist: [ping]", early: true},
		{key: "proxy_command", value: "false\n[defaults]\ntransport = paramiko", unaffected: "ping:", affected: "{ping: , vars: {ansible_connection: ssh, ansible_host: 127.0.0.1, ansible_port: 1}}"},
	} {
		t.Run(c.key+"="+c.value, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("group_vars/all.yml", "{same: 1, disputed: all}")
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
			_, err := l.client().Prepare(program.WithBuild(l.Context(), func(b *program.Build) { b.Listing = true }), book)
			l.must(err)
		})
	}
}

func TestALackingSettingStopsARoleInARecipe(t *testing.T) {
	l := newLab(t, "a")
	web := l.role()
	l.write("group_vars/all.yml", "word: all")
	l.write("group_vars/ungrouped.yml", "word: group")
	l.useConfig("[defaults]\nprecedence = groups_plugins_play, groups_plugins_inventory, all_plugins_play, all_plugins_inventory")
	l.fails("it matters for the variable word", recipe(func(p *recipes.Play) error { return p.On("all", web.In(p)) }))
}

func TestUnsafeWritesMatterOnlyIfTheRenameFails(t *testing.T) {
	needAnsible(t)
	l := newLab(t, "a")
	book := l.play(`
environment: {PATH: "{{ playbook_dir }}/bin:/usr/bin:/bin"}
tasks: [{copy: {dest: "{{ dir }}/made", content: "{{ lookup('file', 'word') }}", unsafe_writes: true}}]`)
	l.write("word", "first")
	result := l.apply(book)
	l.expect(l.read("a/made")+l.bridged(), "first")
	if !strings.Contains(fmt.Sprint(result.Warnings), "unsafe_writes of copy has no effect") {
		t.Errorf("the warnings are %q", result.Warnings)
	}

	l.fake("mv", `echo "mv: cannot move: Device or resource busy" >&2; exit 1`)
	l.write("group_vars/all.yml", "ansible_python_interpreter: /usr/bin/python3\n")
	l.load()
	l.write("word", "second")
	l.apply(book)
	l.expect(l.read("a/made"), "second")
	if l.bridged() == "" {
		t.Error("Ansible's module has not taken over")
	}
}
