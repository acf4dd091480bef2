package ansibleplaybook_test

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

const (
	varsPlugin = "class VarsModule(BaseVarsPlugin):\n    pass\n"
	freeze     = "import sys\nfrom ansible.plugins.callback import CallbackBase\nclass CallbackModule(CallbackBase):\n    def v2_playbook_on_start(self, playbook):\n        sys.exit(7)\n"
)

// withSite adds a playbook whose first task creates the file "made".
func (p project) withSite(tasks string) {
	p.write("one", "a ansible_connection=local\n")
	p.write("roles/r/tasks/main.yml", "- {debug: {}, when: database is defined}")
	p.write("site.yml", `
- hosts: all
  gather_facts: false
  vars: {ignoring: "{{ lookup('env', 'HRUN_IGNORE_SETTINGS') != '' }}"}
  tasks:
    - copy: {dest: "{{ playbook_dir }}/made", content: a}
    - `+tasks)
}

func TestPluginsThatMayChangeTheResultAreRefused(t *testing.T) {
	for _, c := range []struct {
		file, source, key string
		env, config, task string
		late              bool // only the run finds it
	}{
		{file: "connection_plugins/local.py", key: "connection_plugins/local"},
		{file: "other/ssh.py", key: "connection_plugins/ssh", config: "connection_plugins = other", late: true,
			task: "{ping: , vars: {ansible_connection: ssh, ansible_host: 127.0.0.1, ansible_port: 1}, when: not ignoring}"},
		{file: "become_plugins/sudo.py", key: "become_plugins/sudo", late: true,
			task: "{ping: , become: true, become_user: nobody, when: not ignoring}"},
		{file: "shell_plugins/sh.py", key: "shell_plugins/sh"},
		{file: "strategy_plugins/linear.py", key: "strategy_plugins/linear"},
		{file: "cache_plugins/memory.py", key: "cache_plugins/memory"},
		{file: "inventory_plugins/ini.py", key: "inventory_plugins/ini"},
		{file: "inventory_plugins/cmdb.py", key: "inventory_plugins/cmdb", env: "ANSIBLE_INVENTORY_ENABLED=cmdb,ini"},
	} {
		t.Run(c.file, func(t *testing.T) {
			p := newProject(t)
			if c.task == "" {
				c.task = "debug: {}"
			}
			p.withSite(c.task)
			p.write(c.file, c.source)
			p.write("ansible.cfg", "[defaults]\n"+c.config)
			line := c.env + " ansible-playbook -i one site.yml"

			stdout, stderr, status := p.run(line)
			out := stdout + stderr
			if status == 0 || !strings.Contains(out, c.file+": the ") || !strings.Contains(out, "add "+c.key+" to HRUN_IGNORE_SETTINGS") {
				t.Fatalf("the run exits with %d:\n%s", status, out)
			}
			if started := p.read("made") != ""; started != c.late {
				t.Errorf("the first task has run: %t", started)
			}
			p.expect(line+" --list-tasks", 0)
			out = p.expect("HRUN_IGNORE_SETTINGS="+c.key+" "+line, 0)
			if !c.late && !strings.Contains(out, "has no effect") {
				t.Errorf("there is no warning:\n%s", out)
			}
		})
	}
}

func TestPluginsThatAnsibleWouldNotUseStopNothing(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newProject(t)
	p.withSite("debug: {}")
	p.write("one", "a ansible_connection=ansible.builtin.local\n")
	for file, source := range map[string]string{
		"vars_plugins/optional.py":          varsPlugin + "    REQUIRES_ENABLED = True\n",
		"vars_plugins/library.py":           "def help(): pass\n",
		"roles/unused/vars_plugins/cmdb.py": varsPlugin,
		"callback_plugins/optional.py":      freeze + "    CALLBACK_NEEDS_ENABLED = True\n",
		"callback_plugins/screen.py":        freeze + "    CALLBACK_TYPE = 'stdout'\n",
		"connection_plugins/local.py":       "",
		"connection_plugins/ssh.py":         "",
		"become_plugins/sudo.py":            "",
		"strategy_plugins/free.py":          "",
		"inventory_plugins/cmdb.py":         "",
	} {
		p.write(file, source)
	}
	out := p.expect("ansible-playbook -i one site.yml", 0)
	if strings.Contains(out, "_plugins/") {
		t.Errorf("plugins are named:\n%s", out)
	}
	p.expect("ANSIBLE_CALLBACKS_ENABLED=optional ansible-playbook -i one site.yml", 7, "plugin optional has stopped")
	p.expect("ANSIBLE_STDOUT_CALLBACK=screen ansible-playbook -i one site.yml", 7, "plugin screen has stopped")
}

func TestCallbacksAreFoundWhereAnsibleFindsThem(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	for file, setting := range map[string]string{
		"roles/r/callback_plugins/freeze.py":                                  "",
		".ansible/plugins/callback/team/freeze.py":                            "",
		"other/freeze.py":                                                     "ANSIBLE_CALLBACK_PLUGINS=other",
		"collections/ansible_collections/acme/ops/plugins/callback/freeze.py": "ANSIBLE_CALLBACKS_ENABLED=acme.ops.freeze",
	} {
		t.Run(file, func(t *testing.T) {
			p := newProject(t)
			p.withSite("import_role: {name: r}")
			p.write(file, freeze)
			p.expect(setting+" ansible-playbook -i one site.yml", 7, "freeze has stopped the run")
			p.lines("made", "")
		})
	}
}

func TestAPartOfTheLimitMayNameNothing(t *testing.T) {
	p := newProject(t)
	p.withSite("debug: {}")
	p.must(os.Symlink(p.program, p.path("bin/hrun")))
	const ignoring = "[WARNING]: Could not match supplied host pattern, ignoring: "
	p.expect("ansible-playbook -i one site.yml -l 'a:!canary'", 0, ignoring+"canary", "ok=2")
	p.expect("hrun ansible-playbook -i one site.yml -l localhost,a,box.example", 0, ignoring+"box.example", "ok=2")
	p.expect("hrun ansible-playbook -i one site.yml -l 'a:&canary'", 1, "canary")
	p.expect("ANSIBLE_HOST_PATTERN_MISMATCH=error ansible-playbook -i one site.yml -l a,canary", 1, "canary")
	p.expect("hrun apply -i one site.yml -l localhost,a,box.example || echo refused", 0, `"box.example" matches no host`, "refused")
}

func TestInventoryPluginsGetVariablesAndVaultPasswords(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newProject(t)
	p.withSite(`debug: {msg: "{{ database }}"}`)
	p.must(os.Symlink(p.program, p.path("bin/hrun")))
	p.write("password", "open sesame\n")
	p.write("region.yml", "region: west\n")
	p.write("constructed.yml", `
plugin: constructed
use_extra_vars: true
strict: true
compose:
  database: "[stage, region, zone] | join('.')"`)
	// ansible-inventory runs this script again, which then shows its parent's command line.
	p.write("spy.sh", "#!/bin/sh\ncat /proc/$PPID/cmdline >seen\necho '{}'\n")
	p.must(os.Chmod(p.path("spy.sh"), 0o700))
	p.expect("hrun vault encrypt --vault-password-file password one region.yml", 0)
	p.expect("ansible-playbook -i one -i ./spy.sh -i constructed.yml site.yml -e stage=test -e @region.yml -e 'zone: 3' --vault-password-file password", 0, `"test.`, `.3"`)
	if seen := p.read("seen"); !strings.Contains(seen, "--export") || strings.Contains(seen, "stage=") || strings.Contains(seen, "sesame") {
		t.Errorf("the process list has %q", seen)
	}
}

func TestAnInventoryProgramIsHeardAndHasATimeLimit(t *testing.T) {
	p := newProject(t)
	p.write("cloud.sh", "#!/bin/sh\necho 'region west did not answer' >&2\nsleep ${SLOW:-0}\necho '{\"web\": [\"a\"], \"_meta\": {\"hostvars\": {}}}'\n")
	p.must(os.Chmod(p.path("cloud.sh"), 0o700))
	const line = " ansible-playbook -i ./cloud.sh local.yml --list-hosts"
	p.expect("HRUN_INVENTORY_TIMEOUT=0"+line, 0, "cloud.sh: region west did not answer")
	p.expect("SLOW=500 HRUN_INVENTORY_TIMEOUT=10ms"+line, 1, "timed out after 10ms; to allow more, set HRUN_INVENTORY_TIMEOUT")
	p.expect("HRUN_INVENTORY_TIMEOUT=soon"+line, 1, `"soon" is neither`)
}
