package textfile

import (
	"path"
	"strconv"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
)

// Effects implements [tasks.Declarer].
func (e Edit) Effects(got string) effect.Effects {
	all := e.look().Effects(effect.Path, got, e)
	all.Alters = append(all.Alters, e.Besides...)
	return all
}

// Predict implements [effect.Model].
func (e Edit) Predict(got string, s effect.State) (string, error) { return e.look().PredictAll(got, s) }

// Apply implements [effect.Model].
func (e Edit) Apply(got string, s effect.State) error {
	f, _, err := hostfile.Parse(got)
	if err != nil {
		return err
	}
	old := f.Final
	text, err := e.Editor.Edit(f.Text)
	switch {
	case err != nil || text == f.Text:
		return err
	case e.Prune && text == "":
		return s.Remove(old.At)
	case old.Exists():
		kept := effect.Attributes{Mode: old.Mode, Owner: strconv.Itoa(old.UID), Group: strconv.Itoa(old.GID)}
		return s.Write(old.At, effect.Text(text), kept)
	}
	var usual fileattr.Attributes
	if err := usual.MakeDirectory(s, path.Dir(old.At), usual, f.Umask); err != nil {
		return err
	}
	return s.Write(old.At, effect.Text(text), effect.Attributes{Mode: e.newMode(f)})
}
