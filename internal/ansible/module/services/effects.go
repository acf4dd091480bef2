package services

import "github.com/hrun-dev/hrun/internal/effect"

// Effects is empty for a reload: systemd reads new unit files on demand, and starts and stops nothing.
func (w work) Effects(string) effect.Effects {
	if w.Verb == waiting {
		return awaitedEffects(w.String(), w.Path)
	}
	return effect.Effects{}
}

func (initSystem) Effects(string) effect.Effects { return effect.Effects{} }

func (b boot) Effects(string) effect.Effects {
	if b.Ends == "" {
		return effect.Effects{}
	}
	return effect.Effects{Alters: effect.Anything.All()}
}
