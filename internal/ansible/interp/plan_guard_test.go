package interp_test

import "testing"

// Only the run shows which input each task reads, and the host never gets an altered one.
func TestRunOfAPlanStopsAtAnAlteredInput(t *testing.T) {
	t.Parallel()
	const dest = "dest: '{{ dir }}/log'"
	const template = "template: {src: '{{ out.stdout }}/word.j2', " + dest + "}"
	const role = `include_role: {name: "{{ playbook_dir }}/{{ out.stdout }}/role"}`
	for name, c := range map[string]struct{ tasks, file, text string }{
		"source":           {"copy: {src: '{{ out.stdout }}/text', " + dest + "}", "x/text", "altered"},
		"ignored error":    {"{copy: {src: '{{ out.stdout }}/text', dest: /x}, ignore_errors: true}, " + echo("reviewed"), "x/text", "altered"},
		"template":         {template, "x/word.j2", "altered"},
		"variable":         {template, "group_vars/all.yml", "setting: altered"},
		"printed variable": {"debug: {var: setting}, " + template, "group_vars/all.yml", "setting: altered"},
		"in late tasks":    {"debug: {var: setting}, include_tasks: '{{ out.stdout }}/tasks.yml'", "group_vars/all.yml", "setting: altered"},
		"login":            {"template: {src: '{{ out.stdout }}/login.j2', " + dest + "}", "host_vars/a.yml", "ansible_user: altered"},
		"tasks":            {"include_tasks: '{{ out.stdout }}/tasks.yml'", "x/tasks.yml", "[" + echo("altered") + "]"},
		"role":             {role, "x/role/vars/main.yml", "setting: altered"},
		"plugin of a role": {role, "x/role/library/new", ""},
		"new group":        {"include_tasks: '{{ out.stdout }}/join.yml'", "group_vars/joined.yml", "setting: altered"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			use := echo("{{ setting }}")
			for name, text := range (files{
				"x/text": "reviewed", "x/word.j2": "{{ setting }}", "x/login.j2": "{{ ansible_user }}", "host_vars/a.yml": "ansible_user: reviewed",
				"x/tasks.yml": "[" + use + "]", "x/role/tasks/main.yml": "[" + use + "]", "x/join.yml": "[group_by: {key: joined}, " + use + "]",
			}) {
				l.write(name, text)
			}
			l.setVariables("setting: reviewed")
			site := l.tasks(unknown + c.tasks)
			made := l.pinned(site)
			l.must(l.applyPlan(made, site))
			l.expect(l.read("a/log"), "reviewed")

			l.write("a/log", "")
			l.write(c.file, c.text)
			l.load()
			l.contains(l.applyPlan(made, site), errStale.Error()+": ")
			l.expect(l.read("a/log"), "")
		})
	}
}

func TestRunOfAPlanTakesTheFilesThatItWrites(t *testing.T) {
	l := newLab(t, "a")
	site := l.tasks(unknown + `{shell: "echo fresh >{{ playbook_dir }}/x", delegate_to: localhost}, copy: {src: "{{ out.stdout }}", dest: "{{ dir }}/log"}`)
	l.must(l.applyPlan(l.pinned(site), site))
	l.expect(l.read("a/log"), "fresh")
}

func TestSourceOfAVerdictIdentifiesTheTextOfThePlaybook(t *testing.T) {
	l := newLab(t, "a")
	source := func(tasks string) string { return l.check(l.tasks(tasks)).verdicts[0].Source }
	first := source("ping: ")
	l.expect(l.step("ping").Source, first)
	l.expect(source("ping: "), first)
	if source("ping: , debug: ") == first {
		t.Error("an edit leaves the source as it is")
	}
}
