package interp

import (
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/program"
)

// caller returns what the caller of the run has chosen for all of its playbooks.
func (r *Run) caller() program.Options { return program.BuildOf(r.options.Context).Options }

// Playbook returns the plays of a file, or the caller's play.
func (r *Run) Playbook(file string) (plays []*project.Play, err error) {
	if play := r.caller().InlinePlay; play != nil {
		plays, err = r.Loader.Inline(*play)
	} else {
		plays, err = r.Loader.Playbook(file)
	}
	if err != nil {
		return plays, err
	}
	return plays, r.ActivateVarsPlugins()
}

func (r *Run) concealCallerSecrets() {
	if secrets := r.caller().ExtraSecrets; secrets != nil {
		for _, secret := range secrets() {
			r.conceal(secret)
		}
	}
}
