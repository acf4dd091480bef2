package ansibleplaybook_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// The recordings vars_plugins* in internal/ansible/testdata/variables have the stages and the precedence.

// varsModule returns a plugin, given the body of get_vars. It can use names, those of the entities.
func varsModule(body string) string {
	return `import base64, os, subprocess
from ansible.plugins.vars import BaseVarsPlugin

class VarsModule(BaseVarsPlugin):
    def get_vars(self, loader, path, entities):
        names = [entity.name for entity in entities]
        ` + strings.ReplaceAll(body, "\n", "\n        ") + "\n"
}

// newPluginProject returns a project that also has hrun, and whose playbook has these tasks.
func newPluginProject(t *testing.T, tasks ...string) project {
	p := newProject(t)
	p.must(os.Symlink(p.program, p.path("bin/hrun")))
	p.withSite(strings.Join(tasks, "\n    - "))
	return p
}

// withoutAnsible returns the start of a command line that finds no ansible-core.
func (p project) withoutAnsible() string {
	p.expect("mkdir tools && ln -s /bin/* tools && rm -f tools/ansible*", 0)
	return "PATH=$PWD/bin:$PWD/tools "
}

func (p project) lacks(out string, secrets ...string) {
	p.Helper()
	for _, secret := range secrets {
		if strings.Contains(out, secret) {
			p.Errorf("%q appears in:\n%s", secret, out)
		}
	}
}

const (
	cmdb         = `return {"database": "db.production.example"}`
	showDatabase = `debug: {msg: "{{ database | default('the default') }}"}`
)

func TestVarsPluginsRunOrAreRefused(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	const included = `include_role: {name: "{{ inventory_hostname | replace('a', 'r') }}"}`
	for _, c := range []struct{ file, key, config, task string }{
		{file: "vars_plugins/cmdb.py"},
		{file: "roles/r/vars_plugins/cmdb.py", task: "import_role: {name: r}"},
		{file: "roles/r/vars_plugins/cmdb.py", task: "include_role: {name: r}"},
		{file: "roles/r/vars_plugins/cmdb.py", task: included},
		{file: ".ansible/plugins/vars/team/cmdb.py"},
		{file: "base/plugins/vars/cmdb.py", config: "home = base"},
		{file: "collections/ansible_collections/acme/ops/plugins/vars/cmdb.py", key: "vars_plugins/acme.ops.cmdb", config: "vars_plugins_enabled = host_group_vars,acme.ops.cmdb"},
	} {
		t.Run(c.file, func(t *testing.T) {
			if c.task == "" {
				c.task = "debug: {}"
			}
			if c.key == "" {
				c.key = "vars_plugins/cmdb"
			}
			p := newPluginProject(t, c.task, showDatabase)
			p.write(c.file, varsModule(cmdb))
			p.write("ansible.cfg", "[defaults]\n"+c.config)
			const line = " ansible-playbook -i one site.yml"

			stdout, stderr, status := p.run(p.withoutAnsible() + line)
			if out := stdout + stderr; status == 0 || !strings.Contains(out, "needs ansible-core") || !strings.Contains(out, "add "+c.key+" to HRUN_IGNORE_SETTINGS") {
				t.Fatalf("without ansible-core, the run exits with %d:\n%s", status, out)
			}
			if started := p.read("made") != ""; started != (c.task == included) {
				t.Errorf("the first task has run: %t", started)
			}
			p.expect(line, 0, `"db.production.example"`)
			p.expect("hrun explain site.yml a database -i one", 0, "db.production.example")
			p.expect("HRUN_IGNORE_SETTINGS="+c.key+line, 0, `"the default"`, "has no effect")
		})
	}
}

const withoutValues = "going on without the values of vars plugins"

func TestListsGoOnIfAVarsPluginFails(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newPluginProject(t, `debug: {msg: "{{ database }}"}`)
	p.write("vars_plugins/cmdb.py", varsModule("raise OSError('no key')"))
	p.expect("hrun apply site.yml -i one --syntax-check", 0, withoutValues, "no key")
	p.expect("ansible-playbook site.yml -i one --syntax-check", 0, withoutValues)
	p.expect("hrun exec -i one a -- true", 1, "no key")
}

func TestOnlyCommandsThatUseVariablesNeedAnsibleForAVarsPlugin(t *testing.T) {
	p := newPluginProject(t, showDatabase, "import_role: {name: r}")
	p.write("vars_plugins/cmdb.py", varsModule(cmdb))
	p.write("roles/r/vars_plugins/other.py", varsModule(cmdb))
	p.write("one", "a ansible_host=127.0.0.1 ansible_port=1 hrun_state="+p.path("state"))
	p.write("host_vars/a.yml", "ansible_connection: local")
	hrun := p.withoutAnsible() + "hrun "
	for _, line := range []string{"apply site.yml -i one --list-tasks", "apply site.yml -i one --syntax-check", "exec -i one a -- true", "exec -i one a -m ping", "ssh -i one a -- true"} {
		p.expect(hrun+line, 0, withoutValues)
	}
	for _, line := range []string{"apply site.yml -i one --check", "exec -i one a -m debug -a var=database", "exec -i one a -a 'echo {{ database | d }}'", "inventory -i one --list"} {
		p.expect(hrun+line, 1, "needs ansible-core")
	}
	p.write("vars_plugins/cmdb.py", varsModule(`return {"ansible_port": 2}`))
	p.expect(hrun+"exec -i one a -- true", 1, "needs ansible-core")
}

func TestOtherCommandsGetTheValuesOfVarsPlugins(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newPluginProject(t, showDatabase)
	p.write("one", "a ansible_host=127.0.0.1 ansible_port=1\n")
	p.write("vars_plugins/cmdb.py", varsModule(`return {"database": "db.production.example", "ansible_connection": "local"}`))
	p.write("vars_plugins/unwanted.py", varsModule(`return {"database": "unwanted"}`))
	const hrun = "HRUN_IGNORE_SETTINGS=vars_plugins/unwanted hrun "
	p.expect(hrun+"inventory -i one --host a", 0, "db.production.example")
	p.expect(hrun+"exec -i one a -- echo reached", 0, "reached")
	p.expect("ANSIBLE_VARS_ENABLED=host_group_vars,acme.ops.absent hrun inventory -i one --list", 0, "acme.ops.absent, which is not installed")
}

func TestAnInventoryPluginUsesVarsPluginsWithoutListingTheirValues(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newPluginProject(t, showDatabase)
	p.write("vars_plugins/cmdb.py", varsModule(cmdb))
	p.write("constructed.yml", "{plugin: constructed, use_vars_plugins: true, groups: {served: database is defined}}")
	const line = " ansible-playbook -i one -i constructed.yml site.yml -l served"
	p.expect(line, 0, "db.production.example")
	p.expect("HRUN_IGNORE_SETTINGS=vars_plugins"+line, 0, "the default")
}

func TestVarsPluginsInAWorldWritableDirectory(t *testing.T) {
	p := newPluginProject(t, showDatabase)
	p.write("vars_plugins/cmdb.py", varsModule(cmdb))
	p.must(os.Chmod(p.dir, 0o777))
	p.expect("ansible-playbook -i one site.yml", 0, `"the default"`, "vars_plugins: ignored, because every user can write")
}

func TestVarsPluginsShareOnePython(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newPluginProject(t, `debug: {msg: "{{ database | noted }} {{ hostvars.h1000.own }}"}`, "add_host: {name: new}", "debug: {var: hostvars.new.own}")
	p.write("one", "a ansible_connection=local\nh[1:1000]\n")
	const note = `open(os.environ["HOME"] + "/servers", "a").write("%d\n" % os.getppid())`
	p.write("vars_plugins/cmdb.py", varsModule(note+"\nreturn {'database': 'db', 'own': 'of ' + ' '.join(names)}"))
	p.write("filter_plugins/noted.py", "import os\nclass FilterModule:\n    def filters(self):\n        return {'noted': lambda v: "+note+" and v}\n")
	p.expect("ansible-playbook -i one site.yml -l a", 0, "db of h1000", "of new")
	calls := strings.Fields(p.read("servers"))
	if len(calls) < 1000 || len(calls) > 1020 || len(slices.Compact(calls)) != 1 {
		t.Errorf("%d calls have come from the servers %q", len(calls), slices.Compact(calls))
	}
}

func TestWhatAVarsPluginHasDecryptedIsMasked(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newPluginProject(t,
		`debug: {msg: "{{ decoded }} {{ fetched.words }} {{ fetched.pin }} {{ in_vault }} {{ inline }}"}`,
		`debug: {msg: "{{ listed }} {{ literal }} {{ fetched.one }} {{ fetched.flag }}"}`,
		`copy: {dest: "{{ playbook_dir }}/out", content: "{{ decoded }} {{ fetched.words.0 }} {{ in_vault }} {{ inline }}"}`)
	p.write("password", "open sesame\n")
	p.write("encoded", "c3dvcmRmaXNo")            // swordfish
	p.write("closed.yml", "in_vault: entities\n") // the plugin's code has that word
	p.write("remote", "marmalade 7305")
	p.expect(`hrun vault encrypt --vault-password-file password closed.yml &&
		hrun vault encrypt_string --vault-password-file password --name inline tangerine >open.yml && echo 'listed: harbour' >>open.yml`, 0)
	p.write("vars_plugins/local.py", varsModule(`data = {"decoded": base64.b64decode(open(path + "/encoded").read()).decode(), "literal": "eu-west"}
return {**data, **loader.load_from_file("open.yml"), **loader.load_from_file("closed.yml")}`))
	p.write("vars_plugins/remote.py", varsModule(`word, pin = subprocess.check_output(["cat", "remote"], text=True).split()
return {"fetched": {"words": [word], "pin": int(pin), "one": 1, "flag": True}}`))
	const flags = " -i one --vault-password-file password"
	secrets := []string{"swordfish", "marmalade", "7305", "entities", "tangerine"}
	p.lacks(p.expect("ansible-playbook site.yml --diff"+flags, 0, "harbour eu-west 1 True"), secrets...)
	if got := p.read("out"); got != "swordfish marmalade entities tangerine" {
		t.Errorf("the host has got %q", got)
	}
	p.lacks(p.expect("hrun inventory --host a"+flags, 0, "harbour"), secrets...)
	p.lacks(p.expect("hrun explain site.yml a fetched"+flags, 0, "vars_plugins/remote.py"), secrets...)
	p.lacks(p.expect("HRUN_PUBLIC_VARS_PLUGINS=remote hrun inventory --host a"+flags, 0, "marmalade"), "swordfish")
}

func TestValuesOfVarsPluginsRunNoPrograms(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newPluginProject(t, "{debug: {var: tag}, ignore_errors: true}", "debug: {var: inner}")
	p.write("vars_plugins/cmdb.py", varsModule(`from ansible.utils.unsafe_proxy import wrap_var
return {"tag": "{{ lookup('pipe', 'touch ran') }}", "inner": wrap_var("{{ 6 * 7 }}"), "ansible_become_password": {"command": ["touch", "ran"]}}`))
	p.run("hrun exec -i one a --become -- true")
	p.write("vars_plugins/later.py", varsModule(`return {"ansible_become_password": None}`))
	p.expect("ansible-playbook -i one site.yml", 0, "6 * 7")
	if _, err := os.Stat(p.path("ran")); err == nil {
		t.Error("a value has run a program")
	}
}

func TestAFailingVarsPluginLeavesNoDefault(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	for _, c := range []struct{ body, env, want string }{
		{body: "raise OSError('no route')", want: "the vars plugin cmdb has failed for all: OSError: no route"},
		{body: "return None", want: "NoneType, not a mapping"},
		{body: "os._exit(1)", want: "has ended unexpectedly"},
		{body: "subprocess.run(['sleep', '500'])", env: "HRUN_INVENTORY_TIMEOUT=10ms", want: "timed out after 10ms"},
		{body: "return {} if names != ['localhost'] else {}['unknown']", want: "has failed for localhost: KeyError"},
		{body: "return {} if names != ['joined'] else {}['unknown']", want: "has failed for joined: KeyError"},
	} {
		t.Run(c.want, func(t *testing.T) {
			p := newPluginProject(t, "group_by: {key: joined}", `debug: {msg: "{{ hostvars.localhost.database | default('the ' + 'default') }}"}`)
			p.write("vars_plugins/cmdb.py", varsModule(c.body))
			stdout, stderr, status := p.run(c.env + " ansible-playbook -i one site.yml")
			if out := stdout + stderr; status == 0 || !strings.Contains(out, c.want) || strings.Contains(out, "the default") {
				t.Errorf("the run exits with %d:\n%s", status, out)
			}
		})
	}
}

func TestASavedPlanPinsTheValuesOfVarsPlugins(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	const write = `copy: {dest: "{{ playbook_dir }}/out", content: "{{ database }}%s"}`
	const command = "{command: 'echo a', register: said}"
	exact, waiting := fmt.Sprintf(write, ""), fmt.Sprintf(write, "{{ said.stdout }}")
	for _, c := range []struct {
		name, file, entity string
		tasks              []string
	}{
		{"an exact task", "vars_plugins", "all", []string{exact}},
		{"a waiting task", "vars_plugins", "all", []string{command, waiting}},
		{"a role's plugin", "roles/r/vars_plugins", "a", []string{"import_role: {name: r}", command, waiting}},
		{"a new group", "vars_plugins", "joined", []string{"group_by: {key: joined}", command, waiting}},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := newPluginProject(t, c.tasks...)
			remote := t.TempDir() + "/remote"
			p.write(c.file+"/cmdb.py", varsModule(fmt.Sprintf(`return {"database": subprocess.check_output(["cat", %q], text=True)} if %q in names else {}`, remote, c.entity)))
			p.must(os.WriteFile(remote, []byte("marmalade"), 0o600))
			p.lacks(p.expect("hrun plan site.yml -i one -o plan.json; test -s plan.json", 0)+p.read("plan.json"), "marmalade")

			p.must(os.WriteFile(remote, []byte("tangerine"), 0o600))
			stdout, stderr, status := p.run("hrun apply plan.json")
			if status == 0 || p.read("out") != "" {
				t.Fatalf("with another value, the run exits with %d and writes %q:\n%s", status, p.read("out"), stdout+stderr)
			}
			p.must(os.WriteFile(remote, []byte("marmalade"), 0o600))
			p.must(os.RemoveAll(p.path("made")))
			p.expect("hrun apply plan.json", 0)
			if !strings.HasPrefix(p.read("out"), "marmalade") {
				t.Errorf("the file has %q", p.read("out"))
			}
		})
	}
	t.Run("an included role", func(t *testing.T) {
		p := newPluginProject(t, "include_role: {name: r}")
		p.write("roles/r/vars_plugins/cmdb.py", varsModule(cmdb))
		p.expect("hrun plan site.yml -i one -o plan.json", 1, "a saved plan could not pin its values")
	})
}

func TestAMissingVarsPluginStopsTheRunsThatItCouldAffect(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	const apply = "hrun apply site.yml -i one"
	for name, c := range map[string]struct {
		plugin, file string
		status       int
	}{
		"sops":                   {"community.sops.sops", "host_vars/a.sops.yml", 1},
		"sops for another group": {"community.sops.sops", "group_vars/production.sops.yml", 0},
		"unknown":                {"acme.ops.cmdb", "unrelated", 1},
		"in no collection":       {"cmdb", "unrelated", 1},
		"of an unused role":      {"cmdb", "roles/other/vars_plugins/cmdb.py", 0},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPluginProject(t, showDatabase)
			p.write("ansible.cfg", "[defaults]\ncollections_scan_sys_path = false\nvars_plugins_enabled = host_group_vars,"+c.plugin)
			p.write(c.file, "")
			p.expect(apply, c.status, c.plugin+", which is not installed")
			if c.status == 0 {
				return
			}
			p.lines("made", "")
			p.expect(apply+" --syntax-check", 0)
			p.expect("HRUN_IGNORE_SETTINGS=vars_plugins/"+c.plugin+" "+apply, 0, "the default")
			if name == "sops" {
				p.expect("hrun exec -i one a -- true", 0)
				p.expect(p.withoutAnsible()+apply, 1, "needs ansible-core", "ansible-galaxy collection install community.sops")
			}
		})
	}
}
