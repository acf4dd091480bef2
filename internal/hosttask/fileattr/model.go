package fileattr

import (
	"path"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
)

// The counterparts, in a forecast, of the scripts that set attributes.

// Change is that of [Attributes.Plan]. Touched says that the file's times change too.
func (a Attributes) Change(s effect.State, old hostfile.Status, umask uint32, touched bool) error {
	return s.Set(old.At, effect.Attributes{
		Mode: a.Mode.Under(umask).Apply(a.OnceOwned(old), old.Kind == hostfile.Directory), Owner: a.Owner, Group: a.Group,
		Touched: touched || a.Flags != "" || a.Context != [4]string{},
	})
}

// OfNewFile is that of [Attributes.Give] for a regular file or a link.
func (a Attributes) OfNewFile(umask uint32) effect.Attributes {
	return effect.Attributes{Mode: a.Mode.OfNew(umask, false), Owner: a.Owner, Group: a.Group}
}

// MakeDirectory creates a directory, and those above it with the attributes of parents, unless they exist.
func (a Attributes) MakeDirectory(s effect.State, dir string, parents Attributes, umask uint32) error {
	f, err := s.Stat(dir)
	if err != nil || f.Type == effect.Directory {
		return err
	}
	if err := parents.MakeDirectory(s, path.Dir(dir), parents, umask); err != nil {
		return err
	}
	above, err := s.Stat(path.Dir(dir))
	if err != nil {
		return err
	}
	mode := a.Mode.Under(umask).Apply(0o777&^umask|above.Mode&0o2000, true)
	return s.Mkdir(dir, effect.Attributes{Mode: mode, Owner: a.Owner, Group: a.Group})
}

// Effects implements [tasks.Declarer].
func (s Set) Effects(got string) effect.Effects { return s.look().Effects(effect.Path, got, s) }

// Predict implements [effect.Model].
func (s Set) Predict(got string, state effect.State) (string, error) {
	return s.look().PredictAll(got, state)
}

// Apply implements [effect.Model].
func (s Set) Apply(got string, state effect.State) error {
	f, _, err := hostfile.Parse(got)
	if err != nil {
		return err
	}
	return s.Change(state, f.Final, f.Umask, false)
}
