//go:build soak

package ansibleplaybook_test

import (
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/cmd/internal/install/unpack"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const (
	runJob    = "exec ansible-runner run . --ident 1 --playbook "
	jobEvents = "artifacts/1/job_events"
	jobFacts  = "artifacts/1/fact_cache/"
)

// useRunner adds the real ansible-runner to the project's programs. Unless the project's
// ansible-playbook is removed, it takes the place of the one in the directory ansible.
func (p project) useRunner(ansible string) {
	python, err := unpack.AnsibleRunner()
	p.must(err)
	command := python.Command("ansible_runner.__main__")
	p.script("bin/ansible-runner", string("PATH="+sh.Word(p.path("bin")+":"+ansible)+":$PATH exec "+sh.Cmd(command[0], command[1:]...))+` "$@"`)
	p.write("env/settings", "pexpect_timeout: 0.1\n") // how often it looks for a cancellation
}

func (p project) script(name, text string) {
	p.write(name, "#!/bin/sh\n"+text+"\n")
	p.must(os.Chmod(p.path(name), 0o755))
}

// useAnsible removes the link to hrun.
func (p project) useAnsible() { p.must(os.Remove(p.program)) }

func TestSoakRunnerEvents(t *testing.T) {
	current := install(t, "HRUN_ANSIBLE", "ansible")
	for _, tool := range []struct{ name, ansible string }{{"Ansible", current}, {"hrun", current}, {"hrun with 2.14", "/usr/bin"}} {
		t.Run(tool.name, func(t *testing.T) {
			for name, status := range jobs {
				t.Run(name, func(t *testing.T) {
					p := newJob(t)
					p.useRunner(tool.ansible)
					if tool.name == "Ansible" {
						p.useAnsible()
					}
					out := p.expect(runJob+name+".yml", status, "PLAY RECAP")
					if tool.name != "Ansible" && (strings.Contains(out, "Warning:") || strings.Contains(out, "callback")) {
						t.Errorf("Python or the callback has caused a warning:\n%s", out)
					}
					p.compareEvents(name, p.events(jobEvents), *update && tool.name == "Ansible")
				})
			}
		})
	}
}

// Each tool finds the facts that another has cached, and so does not gather them.
func TestSoakRunnerSharesFacts(t *testing.T) {
	tools := map[string]string{
		"hrun": "ansible-playbook", "2.14": "/usr/bin/ansible-playbook", "current": install(t, "HRUN_ANSIBLE", "ansible") + "/ansible-playbook",
	}
	for _, pair := range [][2]string{{"hrun", "2.14"}, {"2.14", "hrun"}, {"hrun", "current"}, {"current", "hrun"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) {
			p := newJob(t)
			p.write("ansible.cfg", "[defaults]\ninventory = inventory\ngathering = smart\nfact_caching = jsonfile\nfact_caching_connection = cache\nfact_caching_prefix = of_\n")
			p.write("store.yml", "- {hosts: a, gather_subset: [min], tasks: [set_fact: {kept: [1, {k: !unsafe '{{ 2 }}'}], cacheable: true}]}\n")
			p.write("show.yml", "- {hosts: a, tasks: [debug: {msg: '{{ ansible_facts.system }} {{ kept[0] + 1 }} {{ kept[1].k }}'}]}\n")
			p.expect(tools[pair[0]]+" store.yml", 0, "ok=2 ")
			p.expect(tools[pair[1]]+" show.yml", 0, "ok=1 ", `"Linux 2 {{ 2 }}"`)
		})
	}
}

func TestSoakRunnerCancels(t *testing.T) {
	for _, connection := range []string{"local", "ssh"} {
		t.Run(connection, func(t *testing.T) {
			p := newHangingJob(t, connection)
			p.useRunner(install(t, "HRUN_ANSIBLE", "ansible"))
			job := p.command(runJob + "hang.yml")
			p.must(job.Start())
			p.await(func() bool { return p.isHanging() && strings.Contains(p.read("artifacts/1/stdout"), "TASK [") })
			processes := strings.Join(p.processes("AWX_ISOLATED_DATA_DIR="+p.dir), " ")
			p.must(job.Process.Signal(syscall.SIGTERM))
			_ = job.Wait() // its status is in a file
			if status := p.read("artifacts/1/status"); status != "canceled" || processes == "" {
				t.Errorf("the job is %q, and had the processes %q", status, processes)
			}
			p.haveEnded(processes)
			p.finishHangingJob(runJob + "hang.yml")
		})
	}
}
