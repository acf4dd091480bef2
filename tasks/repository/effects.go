package repository

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/part"
)

// Effects implements [tasks.Declarer].
func (a APK) Effects(got string) tasks.Effects { return a.line().Effects(got) }

// Effects implements [tasks.Declarer].
func (k APKKey) Effects(got string) tasks.Effects { return part.Effects(k.file(), got) }

// Effects implements [tasks.Declarer].
func (r RPM) Effects(got string) tasks.Effects { return part.Effects(r.file(), got) }

// Effects implements [tasks.Declarer].
func (m Module) Effects(string) tasks.Effects {
	return effect.Manages(tasks.Path.Of("/etc/dnf/modules.d/" + m.Name + ".module"))
}

// Effects implements [tasks.Declarer].
func (k RPMKey) Effects(got string) tasks.Effects {
	if k.From != "" {
		return k.fetched().Effects(got)
	}
	return effect.Manages(tasks.Kind("rpm key").Of(k.String()))
}
