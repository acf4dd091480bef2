package launch

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/effect/footprint"
)

// Declared is what a process is known to touch. Saved plans do not include it.
type Declared struct {
	Line             string // the command as a shell script
	Creates, Removes string // patterns

	// Only for a comparison of plans:
	Shell string // that the task names; may be empty
	Input string // its standard input, or the script that it runs
}

// Footprint returns the paths that the command names.
func (p process) Footprint() effect.Effects { return footprint.In(p.Directory, p.Declared.Line) }

// Effects implements [tasks.Declarer]. Only its guard decides whether a command runs, but all that
// it reads decides its output.
func (p process) Effects(got string) effect.Effects {
	script := p.Footprint()
	found, _, _ := strings.Cut(got, "\n")
	var e effect.Effects
	for _, pattern := range []string{p.Declared.Creates, p.Declared.Removes} {
		if pattern == "" {
			continue
		}
		guarded := p.guarded(pattern)
		e.Reads = append(e.Reads, guarded)
		if guarded.Kind == effect.Path {
			e.Alters = append(e.Alters, effect.Mentioned.Of(guarded.Name)...)
		}
	}
	if p.Declared.Creates != "" && found == Due {
		e = effect.With(e, effect.Preempted)
	}
	if !p.ReadOnly {
		e.Alters = append(e.Alters, script.Alters...)
		return e
	}
	e.Alters = nil
	if found == Due {
		e.Reads = append(e.Reads, script.Reads...)
		e = effect.With(e, effect.TraitsOf(script)|effect.Script)
	}
	if found == Due && !strings.HasSuffix(got, "\n0") { // what it lacks may yet be created
		e = effect.With(e, effect.Missing)
	}
	return e
}

// Overlaps implements [module.Overlapping]. Of the commands that share a guard, only the first may be due.
func (p process) Overlaps() ([]effect.Claim, bool) {
	claims := footprint.Claims(p.Directory, p.Declared.Line)
	for _, pattern := range []string{p.Declared.Creates, p.Declared.Removes} {
		if pattern == "" {
			continue
		}
		guarded := p.guarded(pattern)
		if guarded.Kind == effect.Anything {
			guarded = effect.Resource{Kind: effect.Path, Name: effect.Wildcard}
		}
		claims = append(claims, effect.Claim{Resource: guarded})
	}
	return claims, !p.Job
}

// guarded returns what a pattern of creates or removes depends on.
func (p process) guarded(pattern string) effect.Resource {
	if !strings.ContainsAny(pattern[:1], "/~$") {
		pattern = path.Join(p.Directory, pattern)
	}
	at := strings.IndexAny(pattern, "*?[$")
	switch {
	case !path.IsAbs(pattern): // only the host knows where that is
		return effect.Resource{Kind: effect.Anything}
	case at >= 0:
		return effect.Resource{Kind: effect.Tree, Name: path.Dir(pattern[:at])}
	}
	return effect.Resource{Kind: effect.Path, Name: pattern}
}
