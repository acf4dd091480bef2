package locale

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// compiledLocales is the kind of the locales that programs can use. It has no names, because one
// locale has several spellings.
const compiledLocales tasks.Kind = "locale"

// Effects implements [tasks.Declarer].
func (g Generated) Effects(string) tasks.Effects {
	return effect.Manages(tasks.Path.Of(g.text().Path), compiledLocales.All())
}

// Effects implements [tasks.Declarer].
func (s System) Effects(string) tasks.Effects {
	e := effect.Manages(tasks.Path.Of(s.root+debian, s.root+conf))
	e.Reads = append(e.Reads, compiledLocales.All()...)
	return e
}
