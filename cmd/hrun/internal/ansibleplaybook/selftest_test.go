package ansibleplaybook_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// withAlteredAnsible returns the start of a command line that finds a copy of the ansible-core in bin, with
// more code at the end of one file.
func (p project) withAlteredAnsible(bin, file, code string) string {
	core, err := ansiblecore.Find(p.Context(), bin)
	p.must(err)
	const site = "altered/lib/python3/site-packages"
	p.write("altered/bin/ansible", "#!"+strings.Join(core.Python, " ")+"\nimport ansible\n")
	p.expect("chmod +x altered/bin/ansible && mkdir -p "+site+" && cp -RLp "+core.Package+" "+site, 0)
	file = site + "/ansible/" + file
	p.write(file, p.read(file)+"\n"+code+"\n")
	return "PYTHONPATH=$PWD/" + site + " PATH=$PWD/altered/bin:$PATH "
}

func TestAnUnsuitableAnsibleIsRefusedBeforeAnyChange(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	for name, c := range map[string]struct{ file, code, task, says string }{
		"module":   {"playbook/task.py", "Task.squash = None", "own: {}", "hrun cannot run the plugins of tasks"},
		"lookup":   {"template/__init__.py", "Templar.template = None", `debug: {msg: "{{ lookup('own') }}"}`, "hrun cannot run the plugins of templates"},
		"callback": {"executor/task_result.py", "TaskResult.__init__ = lambda self: None", "debug: {}", "hrun cannot run callbacks in ansible-core"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPluginProject(t, c.task)
			p.write("library/own.py", "from ansible.module_utils.basic import AnsibleModule\n")
			p.write("lookup_plugins/own.py", lookupModule("1"))
			if name == "callback" {
				p.recorder()
			}
			p.expect(p.withAlteredAnsible("/usr/bin", c.file, c.code)+"hrun apply -i one site.yml", 1, c.says, ansiblecore.Advice)
			p.lines("made", "")
		})
	}
}

func TestAnErrorOfTheBridgeIsNoVeto(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	const atStart = "def v2_playbook_on_start(self, book): import hrun_bridge, ansible.executor.task_result as results; "
	const withoutResults = "start False stats {'a': 3} exit"
	for name, c := range map[string]struct{ code, says, recorded string }{
		"in an event": {"hrun_bridge.objects.result = None", "have missed the event v2_runner_on_ok", withoutResults},
		"in Ansible":  {"results.TaskResult.clean_copy = None", "have missed the event v2_runner_on_ok", withoutResults},
		"in its loop": {"hrun_bridge.dispatch.reporting = None", "get no more calls", "start False"},
	} {
		t.Run(name, func(t *testing.T) {
			p := withCallbacks(t)
			p.recorder()
			p.callback("saboteur", atStart+c.code)
			out := p.expect("PATH=/usr/bin:/bin bin/ansible-playbook -i one site.yml", 0, "ok=3")
			if strings.Count(out, c.says) != 1 {
				t.Errorf("the output does not say %q once:\n%s", c.says, out)
			}
			p.lines("made", "one two three-a")
			p.lines("recorder.log", c.recorded)
		})
	}
}
