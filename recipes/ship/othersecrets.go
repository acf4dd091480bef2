package ship

import (
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// concealReleases returns a task that masks the secrets of all the host's releases. A failure shows the
// unit's log, which may have lines of any release: the one that has just stopped, or the one that the
// host goes back to.
//
// They are not read as a fact, because saved plans hold facts.
func (s Service) concealReleases(host inventory.Host) recipes.Deferred {
	return recipes.Deferred{
		Name: "secrets of the releases of " + s.Name,
		From: []inventory.Host{host},
		Source: `set +f
for f in ` + sh.Word(s.releasesDir()) + `/*` + secretsFile + `; do [ ! -f "$f" ] || cat "$f" || exit; done`,
		Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
			return recipes.Resolved{Task: concealed{}, Secrets: assignedSecrets(answers[0].Printed)}, answers[0].Err
		},
	}
}

// concealed is always in sync. It declares that it has no effects, so that no later task waits for it.
type concealed struct{}

func (concealed) String() string                    { return "secrets of the releases" }
func (concealed) Probe() sh.Script                  { return "true" }
func (concealed) Sample() (before, after string)    { return "", "" }
func (concealed) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }
func (concealed) Effects(string) tasks.Effects      { return tasks.Effects{} }

var (
	assignedValue = lazyregexp.New(`(?s)="((?:[^"\\]|\\.)*)"`)
	escaped       = lazyregexp.New(`\\(.)`)
)

// assignedSecrets returns the values in a text from [assignments], except for empty ones.
func assignedSecrets(text string) (all []sh.Secret) {
	for _, match := range assignedValue().FindAllStringSubmatch(text, -1) {
		if match[1] != "" {
			all = append(all, sh.NewSecret(escaped().ReplaceAllString(match[1], "$1")))
		}
	}
	return all
}
