package openssh

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// Effects implements [tasks.Declarer].
func (a AuthorizedKeys) Effects(string) tasks.Effects { return a.file().effects() }

// Effects implements [tasks.Declarer].
func (h KnownHost) Effects(got string) tasks.Effects {
	if h.User != "" {
		return h.file().effects()
	}
	if strings.HasPrefix(got, second) || strings.HasPrefix(got, linked) {
		return effect.Manages(tasks.Path.Of(h.text().Path, h.text().Path+"2"))
	}
	e := h.text().Effects(func(old string) (string, error) { return h.rewrite(old), nil })
	e.Reads = append(e.Reads, tasks.Path.Of(h.text().Path+"2")...)
	return e
}

// effects assumes the usual home directory, because only the host knows the real one. Tasks for
// one user still find each other, as they assume the same.
func (d dotFile) effects() tasks.Effects {
	home := cmp.Or(d.home, "/home/"+d.user)
	if d.home == "" && d.user == "root" {
		home = "/root"
	}
	p := home + "/.ssh/" + d.name
	e := effect.Manages(tasks.Path.Of(path.Dir(p), p, p+"2"))
	e.Reads = slices.Concat(e.Reads, tasks.Path.Of(home), tasks.User.Of(d.user))
	return e
}
