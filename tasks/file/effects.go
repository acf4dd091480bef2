package file

import (
	"io/fs"
	"path"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

func (b body) effects() tasks.Effects {
	v := view{path: b.path, owner: b.owner, linked: b.mayOpenLink(), more: b.printBody}
	if b.ifAbsent {
		v.more = nil
	}
	m := masked{v, func(f effect.File, umask fs.FileMode, s effect.State) error {
		return b.under(umask, 0o666).change(f, s)
	}}
	return effect.With(m.effects(), effect.NoDirectory)
}

// Effects implements [tasks.Declarer].
func (f Content) Effects(string) tasks.Effects { return f.body().effects() }

// Effects implements [tasks.Declarer].
func (f Secret) Effects(string) tasks.Effects { return f.body().effects() }

// Effects implements [tasks.Declarer].
func (u Upload) Effects(string) tasks.Effects { return u.body().effects() }

// Effects implements [tasks.Declarer].
func (d Download) Effects(string) tasks.Effects { return d.body().effects() }

// Effects is for a task that implements [tasks.Declarer], has the same probe, and passes the
// same function to [Text.Plan]. Check mode then plans it from the text that earlier tasks will
// leave, and later tasks from its own.
func (x Text) Effects(rewrite func(old string) (string, error)) tasks.Effects {
	return x.effects(func(got string) (tasks.Change, error) { return x.Plan(got, rewrite) })
}

func (x Text) effects(plan func(got string) (tasks.Change, error)) tasks.Effects {
	change := func(f effect.File, s effect.State) error { return x.edited(f, s, plan) }
	m := model{view{path: x.Path, follows: effect.Regular, more: printText}, change}
	return effect.With(m.effects(), effect.NoDirectory)
}

// Effects implements [tasks.Declarer].
func (l Line) Effects(string) tasks.Effects { return l.text().effects(l.Plan) }

// Effects implements [tasks.Declarer].
func (b Block) Effects(string) tasks.Effects { return b.text().effects(b.Plan) }

// Effects implements [tasks.Declarer].
func (r Replace) Effects(string) tasks.Effects { return r.text().effects(r.Plan) }

// Effects implements [tasks.Declarer].
func (s Settings) Effects(string) tasks.Effects { return s.text().effects(s.Plan) }

// Effects implements [tasks.Declarer].
func (d Directory) Effects(got string) tasks.Effects {
	m := masked{view{path: d.Path, owner: d.Owner, follows: effect.Directory, parents: d.makesParents()}, d.change}
	_, _, got = cutUmask(got)
	return effect.WithAccess(creating(got, m.effects()), strconv.FormatUint(uint64(d.Mode), 8)+" "+d.Owner)
}

// Effects implements [tasks.Declarer].
func (t Tree) Effects(got string) tasks.Effects {
	v := view{path: t.Path, owner: t.Owner, follows: effect.Directory, deep: t.Purge, more: treePrinter{t, got}.print}
	if !t.Purge {
		listed := map[string]bool{".": true, "/": true}
		for _, e := range t.Entries {
			for name := e.Name; !listed[name]; name = path.Dir(name) {
				listed[name] = true
				v.entries = append(v.entries, path.Join(t.Path, name))
			}
		}
	}
	m := model{v, t.change}
	e := effect.WithModel(m.effects(), treeModel{m, t})
	if t.disposable {
		e = effect.With(e, effect.Disposable)
	}
	return creating(got, e)
}

// creating makes a task wait for planned packages if its directory is absent, because they
// may create it first.
func creating(got string, e tasks.Effects) tasks.Effects {
	if strings.HasPrefix(got, "absent\n") {
		e = effect.With(e, effect.Preempted)
	}
	return e
}

// Effects implements [tasks.Declarer].
func (a Absent) Effects(got string) tasks.Effects {
	e := model{view{path: a.Path, deep: true, more: printFullness}, a.change}.effects()
	if got == "absent\n" || got == "missing\n" {
		e = effect.With(e, effect.Preempted)
	}
	return e
}

// Effects implements [tasks.Declarer].
func (l Link) Effects(string) tasks.Effects {
	return effect.With(model{view{path: l.Path}, l.change}.effects(), effect.NoDirectory)
}

// Effects implements [tasks.Declarer].
func (a Attributes) Effects(string) tasks.Effects {
	v := view{path: a.Path, owner: a.Owner}
	if a.Recursive {
		v.deep, v.more = true, a.printOwners
	}
	return model{v, a.change}.effects()
}
