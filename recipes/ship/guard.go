package ship

import (
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// guard fails if another run has shipped a release since this one read the host's state, because the rollout
// could then overwrite or remove that release. The state may come from a saved plan, or from before the lock.
//
// It also fails if a drop-in overrides the release's environment, and warns of files that were added to the release.
type guard struct {
	Service     string
	HistoryFile string
	ReleasesDir string

	test      sh.Script `definition:"-"` // it has a digest of the secrets
	overrides sh.Script `definition:"-" digest:"-"`
	added     added     `definition:"-" digest:"-"`

	unfinished bool `definition:"-" digest:"-"` // see [state]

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
	g.overrides, g.added, g.unfinished = r.findEnvironmentOverrides(), r.added(), r.found.unfinished
	if r.Release == "" {
		g.binary, g.directory = r.Binary, r.Directory
	}
	return g
}

var _ localuse.Sender = guard{}

// LocalPaths keeps a release from being shipped after its build has failed.
func (g guard) LocalPaths() []string { return []string{g.binary, g.directory} }

func (g guard) String() string { return "releases of " + g.Service }

// Probe prints "same" or "other", the overrides and, after a NUL, the listing of the release.
func (g guard) Probe() sh.Script {
	return g.test + " && echo same || echo other\n" + sh.Lines(sh.Subshell(g.overrides), `printf '\0'`, sh.Subshell(g.added.list()))
}

func (guard) Sample() (before, after string) { return "same\n", "same\n" }

func (g guard) Plan(got string) (tasks.Change, error) {
	lines, listing, _ := strings.Cut(got, "\x00")
	overrides, isSame := strings.CutPrefix(lines, "same\n")
	if !isSame {
		return tasks.Change{}, &tasks.FinalError{Err: errors.New("another run has shipped a release since this one began; run it again")}
	}
	switch {
	case overrides == "":
		return tasks.Change{Warning: g.added.warning(listing)}, nil
	case g.unfinished: // a failure would leave the host with a release that nothing has checked
		return tasks.Change{Warning: warning.IgnoredSetting.Labelf("%v; the next run will refuse that", &overriddenError{overrides})}, nil
	}
	return tasks.Change{}, &overriddenError{overrides}
}

// Effects claims all releases, so that those which are kept are not leftovers.
func (g guard) Effects(string) tasks.Effects {
	return tasks.Effects{Reads: tasks.Path.Of(g.HistoryFile), Alters: tasks.Tree.Of(g.ReleasesDir)}
}
