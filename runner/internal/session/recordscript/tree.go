package recordscript

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/hosttask/filetree"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A treeModel is the [effect.Model] of a task that may write several entries of one directory.
type treeModel interface {
	Top() string
	Digests() map[string]string                           // of all entries, by relative name
	Compare(got string) (inSync, missing map[string]bool) // by absolute path
}

// newEntries are those of [Work.Paths] that a change creates below another one. There may be thousands.
type newEntries struct {
	top   string
	paths map[string]bool
}

// addTree adds what the model of a task knows about its directory, if it has one.
func (w *Work) addTree(p Plan) {
	model, _ := effect.ModelOf(p.Effects)
	m, is := model.(treeModel)
	if !is {
		return
	}
	w.addEntries(m)
	declaresEntries := slices.Contains(w.Paths, m.Top()) // otherwise it is recorded as a tree, or cannot be recorded
	if declaresEntries && filetree.Is(p.Task) {
		w.narrowPaths(m, p)
	}
}

// narrowPaths limits the host's work. An entry that stays as it is needs no copy, and a new one little more than its name.
func (w *Work) narrowPaths(m treeModel, p Plan) {
	inSync, missing := m.Compare(p.Got)
	w.Paths = slices.DeleteFunc(w.Paths, func(name string) bool { return inSync[name] })
	if len(missing) > maxPaths || len(missing) > 0 && effect.Has(p.Effects, effect.Disposable) {
		w.Paths = slices.DeleteFunc(w.Paths, func(name string) bool { return missing[name] })
		w.Irreversible = cmp.Or(w.Irreversible, hostrecord.UnknownFiles)
		return
	}
	w.created = newEntries{m.Top(), missing}
}

// addEntries notes what a change writes in a directory, so that an undo knows that even if the run is killed.
func (w *Work) addEntries(m treeModel) {
	digests := m.Digests()
	if len(digests) == 0 || len(digests) > maxTreePaths {
		return
	}
	w.entries = slices.Sorted(maps.Keys(digests))
	w.Planned = "any " + strings.Join(slices.Compact(slices.Sorted(maps.Values(digests))), " ")
}

// record returns the command that records the entries, once $_rec_base is their directory without links.
func (n newEntries) record() sh.Script {
	dir := strings.TrimSuffix(n.top, "/")
	var names []string
	for _, name := range slices.Sorted(maps.Keys(n.paths)) {
		names = append(names, strings.TrimPrefix(name, dir+"/"))
	}
	return sh.Cmd("_rec_do", "_rec_before_new", dir, strings.Join(names, "\n"))
}

// creating defines the functions for [newEntries]. A shell such as dash slows down with each variable, so
// an entry has a number only briefly.
//
//	_rec_before_new DIR NAMES   writes their before lines, and keeps in _rec_new the names, which newlines separate
//	_rec_after_new STATUS       watches them in groups; _rec_after has to follow for the last one
//
// One that has appeared since the probe is recorded like any other path, and is listed in _rec_appeared.
const creating = `_rec_new=
_rec_before_new() {
  [ -n "$_rec_base" ] || return 0
  _rec_base=${_rec_base%/} _rec_d=$1 _rec_new=$2 _rec_newc=$_rec_c _rec_appeared=$_rec_nl
  set -f; IFS=$_rec_nl; set -- $2; set +f; IFS=" $_rec_tab$_rec_nl"
  for _rec_q do
    _rec_add "$_rec_base/$_rec_q" "$_rec_d/$_rec_q"
    [ -n "$_rec_todo" ] || { _rec_n=$((_rec_n - 1)); continue; }
    _rec_appeared=$_rec_appeared$_rec_q$_rec_nl
    _rec_keep
  done
}
_rec_after_new() {
  _rec_ended=$1
  set -f; IFS=$_rec_nl; set -- $_rec_new; set +f; IFS=" $_rec_tab$_rec_nl"
  for _rec_added do
    case $_rec_appeared in *"$_rec_nl$_rec_added$_rec_nl"*) continue ;; esac
    if [ $_rec_n -ge 400 ]; then _rec_after "$_rec_ended"; _rec_forget; fi
    _rec_c=$_rec_newc
    _rec_watch "$_rec_base/$_rec_added"
    eval "_rec_b$_rec_n=absent"
  done
}
`
