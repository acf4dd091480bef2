package plan

import (
	"slices"

	"github.com/hrun-dev/hrun/runner/internal/savedplan/seal"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Pins is what a plan was made from, besides the state of its hosts. A runner.Job fills it in when it
// makes a plan, and goes by it when it applies one.
type Pins struct {
	// Key identifies the secret [KeyName] with which the digests are keyed. It is empty if the job had none.
	Key string `json:"key,omitempty"`

	// Inputs has a digest of each file, variable and task definition that the run can use, by a name such
	// as "file templates/app.j2". It is empty if the tasks show all that the run may do.
	Inputs map[string]string `json:"inputs,omitempty"`

	// Deferred has such digests of the other variables, and of the groups. A difference counts only if the
	// run reads one.
	Deferred map[string]string `json:"deferred,omitempty"`

	// Values has the readings of the clock and the random values that templates have used, encrypted with
	// that secret. Without one, it has only the former.
	Values string `json:"values,omitempty"`

	// JobTokens are the tokens of GitHub or GitLab that the job had, as far as their names do not say that they
	// are secret. Digests leave out the values of these environment variables.
	JobTokens []string `json:"job_tokens,omitempty"`
}

// Keyed returns the plan with a [Task.KeyedDigest] for each task that needs one. It changes nothing if
// the key is empty, or if the plan's pins have another. [Plan.WriteSigned] and a runner.Job call it.
func (p Plan) Keyed(key sh.Secret) Plan {
	k := seal.Key{Secret: key}
	if k.ID() == "" || p.Pins.Key != k.ID() && (p.Pins.Key != "" || p.Pins.Inputs != nil || p.Pins.Values != "") {
		return p
	}
	p.Tasks = slices.Clone(p.Tasks)
	for i, t := range p.Tasks {
		if t.private != nil && t.Digest != "" {
			p.Tasks[i].KeyedDigest, p.Pins.Key = k.Task(t.Digest), k.ID()
		}
	}
	return p
}
