package settings

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// removedLocales lets a task whose locales are there wait only for those that remove some.
const removedLocales effect.Kind = "removed locale"

func (r resolvedName) Effects(got string) effect.Effects {
	_, rest, _ := strings.Cut(got, "\n")
	return effect.Section(strings.TrimSuffix(got, rest), r.name.Effects(rest))
}

func (l locales) Effects(got string) effect.Effects {
	e := l.Generated.Effects(got)
	e.Alters = append(e.Alters, effect.Tree.Of("/usr/lib/locale")...)
	if c, err := l.Plan(got); l.Absent {
		e.Alters = append(e.Alters, removedLocales.All()...)
	} else if err == nil && c.Empty() {
		e.Reads = removedLocales.All()
	}
	return e
}

func (z zone) Effects(got string) effect.Effects { return z.task().Effects(got) }

func (hardwareClock) Effects(string) effect.Effects {
	return effect.Manages(effect.Path.Of("/etc/adjtime"))
}
