//go:build soak

package ansibleplaybook_test

import (
	"os"
	"testing"

	"github.com/hrun-dev/hrun/cmd/internal/install/unpack"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// jobEvents is where ansible-runner stores the events of the job that [project.runner] starts.
const jobEvents = "artifacts/1/job_events"

// runner returns the command line of the real ansible-runner for a playbook of [newJob]. The
// ansible-core in the directory bin comes after the project's program on PATH.
func (p project) runner(bin, playbook string) string {
	python, err := unpack.AnsibleRunner()
	p.must(err)
	p.must(os.RemoveAll(p.path(jobEvents)))
	command := append(python.Command("ansible_runner.__main__"), "run", p.dir, "--ident", "1", "--playbook", playbook)
	return string("PATH=$PWD/bin:" + sh.Word(bin) + ":$PATH exec " + sh.Cmd(command[0], command[1:]...))
}

// useAnsible removes the link to hrun.
func (p project) useAnsible() { p.must(os.Remove(p.program)) }

func TestSoakRunnerEvents(t *testing.T) {
	current := install(t, "HRUN_ANSIBLE", "ansible")
	t.Run("Ansible", func(t *testing.T) {
		for name, status := range jobs {
			t.Run(name, func(t *testing.T) {
				p := newJob(t)
				p.useAnsible()
				p.expect(p.runner(current, name+".yml"), status)
				p.compareEvents(name, p.events(jobEvents), *update)
			})
		}
	})
}
