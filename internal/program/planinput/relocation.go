package planinput

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// The keys of [Places].
const (
	project     = "project"
	realProject = "project_real"
	installed   = "ansible_home"
)

// Places returns the directories of a job that differ between checkouts and between accounts. Top is
// the absolute directory of the project.
func Places(top string) map[string]string {
	places := map[string]string{project: top}
	if real := paths.Real(top); real != top {
		places[realProject] = real
	}
	if home, err := os.UserHomeDir(); err == nil {
		places[installed] = filepath.Join(home, ".ansible")
	}
	return places
}

// Relocation translates the paths of a job into those of the job that has made its plan. A text may also
// name such a path by chance, as when it means the host's /srv/app. So each translation is only a
// candidate, next to the text as it is. Nil translates nothing.
type Relocation struct {
	then, now []string // the directory of the project, under each of its names
	moves     [][]move // each a candidate

	planned func(digest string) bool
}

// move is a directory that has another path now.
type move struct{ then, now string }

// NewRelocation returns the relocation between two results of [Places], or nil if a plan has none.
// Planned reports whether the plan has a task with some digest.
func NewRelocation(then, now map[string]string, planned func(digest string) bool) *Relocation {
	if then[project] == "" {
		return nil
	}
	r := &Relocation{then: namesOf(then), now: namesOf(now), planned: planned}
	var home []move
	if then[installed] != now[installed] && then[installed] != "" && now[installed] != "" {
		home = []move{{then[installed], now[installed]}}
		r.moves = append(r.moves, home)
	}
	for _, was := range r.then {
		for _, is := range r.now {
			if was == is || was == "/" || is == "/" {
				continue
			}
			own := move{was, is}
			r.moves = append(r.moves, append([]move{own}, home...))
			if above := own.outermost(); above != own { // the playbook may be in a subdirectory
				r.moves = append(r.moves, append([]move{above}, home...))
			}
		}
	}
	return r
}

func namesOf(places map[string]string) []string {
	if places[realProject] == "" {
		return []string{places[project]}
	}
	return []string{places[project], places[realProject]}
}

// outermost leaves out the directories that both paths end with.
func (m move) outermost() move {
	for filepath.Base(m.then) == filepath.Base(m.now) && filepath.Dir(m.then) != "/" && filepath.Dir(m.now) != "/" {
		m = move{filepath.Dir(m.then), filepath.Dir(m.now)}
	}
	return m
}

// back replaces the directory wherever a path in the text starts with it.
func (m move) back(text string) string {
	var b strings.Builder
	done := 0
	for from := 0; ; {
		i := strings.Index(text[from:], m.now)
		if i < 0 {
			return b.String() + text[done:]
		}
		start, end := from+i, from+i+len(m.now)
		from = start + 1
		if end == len(text) || !continuesName(text[end:]) {
			b.WriteString(text[done:start] + m.then)
			done, from = end, end
		}
	}
}

func continuesName(rest string) bool {
	c := rest[0]
	return c == '_' || c == '-' || c == '.' || '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}

func translate(text string, moves []move) string {
	for _, m := range moves {
		text = m.back(text)
	}
	return text
}

// Texts returns what a text may have been when the plan was made, starting with the text itself.
func (r *Relocation) Texts(text string) []string {
	all := []string{text}
	if r != nil {
		for _, moves := range r.moves {
			all = append(all, translate(text, moves))
		}
	}
	return slices.Compact(all)
}

// Digest returns the digest that the plan has for a task. Compute gets a function to pass its texts
// through. If the plan has none of the candidates, it is the digest of the texts as they are.
func (r *Relocation) Digest(compute func(translated func(string) string) string) string {
	own := compute(func(text string) string { return text })
	if r == nil || r.moves == nil || r.planned(own) {
		return own
	}
	for _, moves := range r.moves {
		if digest := compute(func(text string) string { return translate(text, moves) }); r.planned(digest) {
			return digest
		}
	}
	return own
}

// cut ends the title of a task whose item is too long to be shown.
const cut = "…)"

// SameTitle reports whether two titles of a task differ only by the relocation. The length of a path
// decides where an item is cut.
func (r *Relocation) SameTitle(then, now string) bool {
	if r == nil {
		return false
	}
	then, thenIsCut := strings.CutSuffix(then, cut)
	now, nowIsCut := strings.CutSuffix(now, cut)
	return slices.ContainsFunc(r.moves, func(moves []move) bool {
		start := now
		for _, m := range moves {
			if nowIsCut {
				start = withoutStartOf(m.now, start)
			}
		}
		was := translate(start, moves)
		return was == then || nowIsCut && strings.HasPrefix(then, was) || thenIsCut && strings.HasPrefix(was, then)
	})
}

// withoutStartOf removes the end of a text if a directory starts with it.
func withoutStartOf(dir, text string) string {
	for i := range text {
		if strings.HasPrefix(dir, text[i:]) {
			return text[:i]
		}
	}
	return text
}

// paths returns where a file may have been when the plan was made, most likely first.
func (r *Relocation) paths(path string) (all []string) {
	if r == nil {
		return []string{path}
	}
	for _, is := range r.now {
		relative, _ := filepath.Rel(is, path) // both are absolute
		for _, was := range r.then {
			all = append(all, filepath.Join(was, relative))
		}
	}
	return append(all, r.Texts(path)...)
}

// shown returns a path as messages have it: from the project's directory, if it is there.
func (r *Relocation) shown(path string) string {
	if r != nil {
		for _, top := range r.now {
			if rest, ok := strings.CutPrefix(path, top+"/"); ok {
				return rest
			}
		}
	}
	return path
}
