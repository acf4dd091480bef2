package interp

import (
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/program"
)

// caller returns what the caller of the run has chosen for all of its playbooks.
func (r *Run) caller() program.Options { return program.BuildOf(r.options.Context).Options }

// Playbook returns the plays of a file, or the caller's play.
func (r *Run) Playbook(file string) ([]*project.Play, error) {
	if play := r.caller().InlinePlay; play != nil {
		return r.Loader.Inline(*play)
	}
	return r.Loader.Playbook(file)
}

func (r *Run) concealCallerSecrets() {
	if secrets := r.caller().ExtraSecrets; secrets != nil {
		for _, secret := range secrets() {
			r.conceal(secret)
		}
	}
}
