package ansibleplaybook_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestSecretsStayHiddenInEveryFormat(t *testing.T) {
	for _, setting := range []string{"VERBOSITY=1", "VERBOSITY=4", "STDOUT_CALLBACK=json", "STDOUT_CALLBACK=yaml"} {
		t.Run(setting, func(t *testing.T) {
			p := newProject(t)
			p.write("password", "opensesame\n")
			p.write("out", "token=former-value\n")
			out := p.expect("ANSIBLE_"+setting+" ansible-playbook -i hosts -D --vault-pass-file password secrets.yml", 2, "public", "token=", "Hidden failure")
			for _, secret := range []string{"ordfish", "83749261", "c3cib3Jk", "private", "former-value"} {
				if strings.Contains(out, secret) {
					t.Errorf("%q is shown:\n%s", secret, out)
				}
			}
		})
	}
}

func TestWaitingIsNeverOK(t *testing.T) {
	p := newProject(t)
	p.expect("ansible-playbook -i hosts -C waiting.yml", 0, "\nwaiting: [a] => it depends on the result of Command\n",
		"\nwaiting: [a] => (item=0) => ", "ok=1    changed=1    unreachable=0    failed=0    skipped=2 ", "could not be checked")
	p.expect("ANSIBLE_STDOUT_CALLBACK=json ansible-playbook -i hosts -C waiting.yml", 0, `"waiting": true`, `"ok": 1,`, `"skipped": 2,`)
}

func TestModulePathAddsToTheConfiguredOne(t *testing.T) {
	p := newProject(t)
	for _, name := range []string{"given", "configured"} {
		p.must(os.Mkdir(p.path(name), 0o755))
		p.write(name+"/"+name, "#!/bin/sh\necho {}\n")
	}
	p.write("modules.yml", "- {hosts: a, gather_facts: false, tasks: [given: , configured: ]}\n")
	p.expect("ANSIBLE_LIBRARY=configured ansible-playbook -i hosts -M given modules.yml", 0, "ok=2 ")
}

func TestWarningsShowNoNameButCanBeAccepted(t *testing.T) {
	p := newProject(t)
	const line = "ansible-playbook -i hosts local.yml --syntax-check --scp-extra-args=-O"
	p.expect(line, 0, "does not run scp\n")
	if out := p.expect(line+" -e hrun_accept_warnings=ignored-setting", 0); strings.Contains(out, "scp") {
		t.Errorf("the warning is still there:\n%s", out)
	}
}

func TestRepeatedWarningsAreCounted(t *testing.T) {
	p := newProject(t)
	p.write("warns.yml", "- hosts: a\n  gather_facts: false\n  tasks:\n"+strings.Repeat("  - command: true executable=/bin/sh\n", 3))
	p.expect("ansible-playbook -i hosts warns.yml", 0, "warns.yml:4: ", "[WARNING]: the warnings also apply to 2 more places; -v shows all\n")
	if out := p.expect("ansible-playbook -i hosts warns.yml -v", 0, "warns.yml:5: ", "warns.yml:6: "); strings.Contains(out, "also apply") {
		t.Errorf("nothing was left out:\n%s", out)
	}
}

func TestNothingIsIgnoredSilently(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newProject(t)
	p.expect("ANSIBLE_STDOUT_CALLBACK=awx_display ANSIBLE_CALLBACKS_ENABLED=absent ansible-playbook local.yml --scp-extra-args=-O --sftp-extra-args=-q", 0,
		"awx_display cannot be loaded", "absent cannot be loaded", "--scp-extra-args has no effect", "--sftp-extra-args has no effect",
		"[WARNING]: Unable to parse "+p.path("absent"), "only on localhost")
	p.expect("ANSIBLE_INVENTORY_UNPARSED_FAILED=1 ansible-playbook local.yml", 1, "[ERROR]: no inventory was found")
	p.write("filters.cfg", "[defaults]\nplugin_filters_cfg = rejected.yml\n")
	p.expect("ANSIBLE_CONFIG=filters.cfg ansible-playbook local.yml", 0, "plugin_filters_cfg has no effect")
	p.write("rejected.yml", "module_rejectlist: [debug]\n")
	p.expect("ANSIBLE_CONFIG=filters.cfg ansible-playbook local.yml --list-tasks", 0)
	p.expect("ANSIBLE_CONFIG=filters.cfg ansible-playbook local.yml", 4, "plugin_filters_cfg is not supported")
	p.expect("HRUN_IGNORE_SETTINGS=plugin_filters_cfg ANSIBLE_CONFIG=filters.cfg ansible-playbook local.yml", 0, "plugin_filters_cfg has no effect")
	p.expect("ansible-playbook -f 0 local.yml", 2, "forks")
	p.expect("ansible-playbook local.yml >/dev/full", 1, "could not be written")
}

func TestFailuresOutsideTasksAreShown(t *testing.T) {
	p := newProject(t)
	p.write("files.yml", "- {hosts: a, gather_facts: false, vars_files: [missing.yml], tasks: [{debug: {}}]}\n")
	p.expect("ansible-playbook -i hosts files.yml", 2, "fatal: [a]: FAILED!", "missing.yml", "failed=1 ")
}

func TestRefusedBecomeIsAFailure(t *testing.T) {
	p := newProject(t)
	p.write("refuse", "#!/bin/sh\necho 'sudo: a password is required' >&2; exit 1\n")
	p.must(os.Chmod(p.path("refuse"), 0o755))
	p.expect("ansible-playbook -i hosts -l a -b --become-user nobody -e ansible_become_exe=$PWD/refuse client.yml", 2, "fatal: [a]: FAILED!", "cannot become nobody", "unreachable=0    failed=1 ")
}

func TestLog(t *testing.T) {
	p := newProject(t)
	p.write("password", "opensesame\n")
	p.write("ansible.cfg", "[defaults]\nlog_path = run.log\nforce_color = true\n")
	p.expect("ansible-playbook -i hosts -v --vault-pass-file password secrets.yml", 2)
	p.expect("ansible-playbook -i hosts absent.yml", 1)
	p.expect("ANSIBLE_INVENTORY_UNPARSED_FAILED=1 ansible-playbook -i nowhere local.yml", 1)
	log := p.read("run.log")
	for _, entry := range []string{`WARNING\| .*Unable to parse .*nowhere`, `ERROR\| .*no inventory was found`, `INFO\| PLAY RECAP \*`, `ERROR\| fatal: `, `ERROR\| \[ERROR\]: .*absent.yml`} {
		if !regexp.MustCompile(`(?m)^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3} p=\d+ u=\S+ n=ansible ` + entry).MatchString(log) {
			t.Errorf("no entry matches %s:\n%s", entry, log)
		}
	}
	if strings.Contains(log, "\x1b") || strings.Contains(log, "ordfish") {
		t.Errorf("the log has a color or a secret:\n%s", log)
	}
	if out := p.expect("ANSIBLE_LOG_PATH=absent/log ansible-playbook -i hosts -l a client.yml", 0); strings.Count(out, "the log is incomplete") != 1 {
		t.Errorf("want one warning:\n%s", out)
	}
}

func TestActionPluginHidesItsResult(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newProject(t)
	p.write("action_plugins/mint.py", `from ansible.plugins.action import ActionBase
class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        return dict(self._task.args, msg="gold" + "coin", _ansible_no_log=True)
`)
	p.write("mint.yml", `- hosts: a
  gather_facts: false
  tasks:
  - {mint: , register: minted}
  - {mint: , loop: [1]}
  - assert: {that: ["minted.msg | length == 8", minted._ansible_no_log is undefined]}
  - mint: {failed: true}
`)
	if out := p.expect("ansible-playbook -i hosts -v mint.yml", 2, "ok=3 ", "hidden by no_log"); strings.Contains(out, "goldcoin") {
		t.Error(out)
	}
}

func TestListsEvaluateTags(t *testing.T) {
	p := newProject(t)
	p.write("tags.yml", `- hosts: a
  vars: {tiers: [db, web]}
  tasks:
  - {name: Known, debug: , tags: "{{ tiers }}"}
  - {name: Unknown, debug: , tags: [db, "{{ ansible_facts.os_family }}"]}
`)
	p.expect("ansible-playbook -i hosts --list-tasks -t db tags.yml", 0, "Known\tTAGS: [db, web]\n", "Unknown\tTAGS: [db, {{ ansible_facts.os_family }}]\n")
}
