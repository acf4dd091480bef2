package ship

import (
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// guard fails if another run has shipped a release since this one read the host's state, because the rollout
// could then overwrite or remove that release. The state may come from a saved plan, or from before the lock.
type guard struct {
	Service     string
	HistoryFile string
	ReleasesDir string

	test sh.Script `definition:"-"` // it has a digest of the secrets

	binary, directory string `definition:"-" digest:"-"` // on the control node
}

// guard also accepts the history that this run will write, which a killed run may just have written.
func (r rollout) guard(history []string) guard {
	is := func(text string) sh.Script { return `[ "$history" = ` + sh.Word(strings.TrimSpace(text)) + ` ]` }
	test := r.readHistory() + sh.Group(is(r.found.history)+" || "+is(historyText(history)))
	if r.Release == "" {
		test += " && d=" + sh.Word(r.dir(r.to.name)) + " && " + sh.Group(`[ ! -e "$d`+secretsFile+`" ] || `+r.hasSecrets())
	}
	g := guard{Service: r.Name, HistoryFile: r.historyFile(), ReleasesDir: r.releasesDir(), test: test}
	if r.Release == "" {
		g.binary, g.directory = r.Binary, r.Directory
	}
	return g
}

var _ localuse.Sender = guard{}

// LocalPaths keeps a release from being shipped after its build has failed.
func (g guard) LocalPaths() []string { return []string{g.binary, g.directory} }

func (g guard) String() string { return "releases of " + g.Service }

func (g guard) Probe() sh.Script { return g.test + " && echo same || echo other" }

func (guard) Sample() (before, after string) { return "same\n", "same\n" }

func (guard) Plan(got string) (tasks.Change, error) {
	if got != "same\n" {
		return tasks.Change{}, &tasks.FinalError{Err: errors.New("another run has shipped a release since this one began; run it again")}
	}
	return tasks.Change{}, nil
}

// Effects claims all releases, so that those which are kept are not leftovers.
func (g guard) Effects(string) tasks.Effects {
	return tasks.Effects{Reads: tasks.Path.Of(g.HistoryFile), Alters: tasks.Tree.Of(g.ReleasesDir)}
}
