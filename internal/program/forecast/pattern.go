package forecast

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// pattern stands for the paths that a name may have if only the host can complete it: one with
// wildcards, or relative to a directory that is not known.
type pattern struct {
	parts []string // between the wildcards
	cause string
}

// patternOf returns false if the name could be that of any file.
func patternOf(name string) (pattern, bool) {
	if rest, ok := strings.CutPrefix(name, "~"); ok {
		_, name, _ = strings.Cut(rest, "/")
	}
	name = path.Clean(name)
	for strings.HasPrefix(name, "../") {
		name = name[len("../"):]
	}
	if strings.Trim(path.Base(name), effect.Wildcard+"./") == "" {
		return pattern{}, false
	}
	if !path.IsAbs(name) && !strings.HasPrefix(name, effect.Wildcard) {
		name = effect.Wildcard + "/" + name
	}
	return pattern{parts: strings.Split(name, effect.Wildcard)}, true
}

func (p pattern) matches(name string) bool {
	rest, ok := strings.CutPrefix(name, p.parts[0])
	last := len(p.parts) - 1
	if last == 0 {
		return ok && rest == ""
	}
	for _, part := range p.parts[1:last] {
		if ok {
			_, rest, ok = strings.Cut(rest, part)
		}
	}
	return ok && strings.HasSuffix(rest, p.parts[last])
}

// covers reports whether the pattern matches a path or a directory above it.
func (p pattern) covers(name string) bool {
	for ; name != "/" && name != "."; name = path.Dir(name) {
		if p.matches(name) {
			return true
		}
	}
	return false
}

// causeByPattern returns the title of the last task that may alter a path under a name that is not
// known in full, or "".
func (f *Forecast) causeByPattern(name string) string {
	for _, l := range []*layer{&f.own, &f.machine.shared} {
		for _, p := range slices.Backward(l.patterns) {
			if p.matches(name) {
				return p.cause
			}
		}
	}
	return ""
}

// causeOfPattern returns the cause of a change to a path that a name may stand for, or "".
func (f *Forecast) causeOfPattern(name string) string {
	read, ok := patternOf(name)
	if !ok {
		return ""
	}
	for _, l := range []*layer{&f.own, &f.machine.shared} {
		for _, p := range slices.Backward(l.patterns) {
			if read.covers(strings.Join(p.parts, "/")) || p.covers(strings.Join(read.parts, "/")) {
				return p.cause
			}
		}
	}
	return f.firstChange(read.covers)
}

// firstChange returns the cause of a change to a path for which concerns holds, or "". It is that of
// the first path, so that every run names the same task.
func (f *Forecast) firstChange(concerns func(path string) bool) string {
	causes := map[string]string{}
	for _, l := range []*layer{&f.machine.shared, &f.own} {
		for _, n := range l.nodes {
			if concerns(n.Path) {
				causes[n.Path] = n.cause
			}
		}
		for name, e := range l.entries {
			if concerns(name) {
				causes[name] = e.cause
			}
		}
	}
	if len(causes) == 0 {
		return ""
	}
	return causes[slices.Min(slices.Collect(maps.Keys(causes)))]
}
