package recordscript

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

// Work is what a change means for the record.
type Work struct {
	hostrecord.Intent

	// Wide means that it may also alter any other path, and may take long.
	Wide bool

	// Minor means that it does not count as a change, and alters no path that it names. Such work is
	// recorded only after other work, so a run that changes nothing leaves no log.
	Minor bool

	// NeedsCause means that its condition may have detected the change of another task, and that no undo repeats it.
	NeedsCause bool

	named     []effect.Resource // its trees, and the paths that wide work declares or mentions
	members   []string          // see [effect.WithMembers]
	entries   []string          // that it writes in its tree, relative to that
	created   newEntries        // of a tree that declares each of its entries
	linked    []string          // the paths that a new link leads to, of which it sets only attributes
	random    string            // a path that it declares, with a [randomPart]
	checksOut bool              // its trees are those of git
	mayStart  []hostrecord.Unit // that it restarts, although their states are not known
}

func (w Work) isEmpty() bool {
	return len(w.Paths)+len(w.Trees)+len(w.Units)+len(w.Repeats)+len(w.Notifies) == 0 && w.Irreversible == ""
}

// Plan is a change that is about to be made.
type Plan struct {
	Step    *program.Step
	Task    tasks.Task
	Got     string // the output of its probe
	Change  tasks.Change
	Effects effect.Effects

	Counts bool // as a change of the host, as far as is known
	Caused bool // see [hostrecord.Change.Causes]
}

// Describe returns what a change is about to do. It is pure.
func Describe(p Plan) Work {
	w := describe(p)
	for _, r := range p.Effects.Alters {
		isFile := r.Kind == effect.Path || r.Kind == effect.Tree || r.Kind == effect.Mentioned
		mayGoUnlisted := w.Wide && isFile || r.Kind == effect.Tree
		if mayGoUnlisted && isRecordable(r.Name) {
			w.named = append(w.named, r)
		}
	}
	w.NeedsCause = p.Caused && !p.Step.ReadOnly && slices.Contains([]string{"command", "reboot", "bridged module"}, w.Irreversible)
	if w.NeedsCause {
		return w
	}
	followsUp := strings.Contains(p.Step.ID, "[#") && w.Irreversible != "command" // as when a module loads the file that it has written
	harmless := !p.Counts || p.Step.Harmless && !followsUp || p.Step.ReadOnly
	if harmless && len(w.Paths)+len(w.Trees)+len(w.Units) == 0 {
		w.Irreversible = ""
	}
	w.Minor = w.isEmpty() || !p.Counts && len(w.Paths)+len(w.Trees)+len(w.Units) == 0
	return w
}

func describe(p Plan) Work {
	if d, describes := p.Task.(hostrecord.Describer); describes {
		in := d.Intent(p.Got)
		return Work{Intent: in, Wide: in.Irreversible != "" || len(in.Units)+len(in.Repeats) > 0}
	}
	alters := func(kinds ...effect.Kind) bool {
		return slices.ContainsFunc(p.Effects.Alters, func(r effect.Resource) bool { return slices.Contains(kinds, r.Kind) })
	}
	switch {
	case p.Change.Reboots > 0 && !p.Change.Waits:
		return irreversible("reboot")
	case p.Change.Waits:
		return Work{}
	case p.Step.Marker != nil:
		return ofHandler(p.Step.Marker.Action, p.Got)
	case p.Step.Bridged:
		return irreversible("bridged module")
	case p.Step.Probing.Paired:
		return irreversible("rsync")
	case alters(effect.Anything, effect.Mentioned):
		return irreversible("command")
	case alters(effect.Package):
		return irreversible("package")
	case alters(effect.User, effect.Group): // its files alone would be half an account
		return irreversible("account")
	case alters("mount", "mount from a new entry"): // what is below the path is on another file system afterwards
		return irreversible("mount")
	case onlyReloadsDaemon(p.Change):
		return Work{Intent: hostrecord.Intent{Repeats: []hostrecord.Repeat{daemonReload}}}
	}
	return ofDeclaration(p)
}

func irreversible(what string) Work {
	return Work{Intent: hostrecord.Intent{Irreversible: what}, Wide: true}
}

// namesForFiles are the kinds of resource that only stand for the content of a file, which the same
// task also declares.
func namesForFiles() []effect.Kind {
	return []effect.Kind{"authorized keys", "apt source", "crontab", "kernel module at boot"}
}

func ofDeclaration(p Plan) (w Work) {
	var units []string
	unknownFiles := false
	note := func(what string) { w.Irreversible = cmp.Or(w.Irreversible, what) }
	for _, r := range p.Effects.Alters {
		switch {
		case r.Kind == effect.Path && isRecordable(r.Name):
			w.Paths = append(w.Paths, r.Name)
		case r.Kind == effect.Tree && isRecordable(r.Name):
			w.Trees = append(w.Trees, r.Name)
		case r.Kind == effect.Path, r.Kind == effect.Tree:
			unknownFiles = true
			if strings.Contains(r.Name, randomPart) {
				w.random = path.Clean(r.Name)
			}
		case r.Kind == effect.Unit:
			units = append(units, r.Name)
		case r.Kind == effect.Undeclared:
			if !onlyWrites(p.Change) {
				note("undeclared effects")
			}
		case r.Kind != effect.PackageLists && !slices.Contains(namesForFiles(), r.Kind):
			note(string(r.Kind))
		}
	}
	switch {
	case len(p.Effects.Alters) > 0 || !p.Change.Always:
	case isChore(p.Change):
		unknownFiles = true
	default:
		note("command")
	}
	if write := p.Change.Write; write != nil && len(w.Paths)+len(w.Trees) == 0 && isRecordable(write.Path) {
		w.Paths = []string{write.Path}
	}
	links := makesLink(p) && len(w.Paths) > 0
	if links {
		w.linked = w.Paths[1:]
	}
	if links || len(w.Paths) == 1 && len(w.Trees) == 0 {
		w.Planned = planned(p)
	}
	w.Scope = scopeOf(p.Change)
	w.NoFollow = links || w.Scope == hostrecord.Removes
	w.members = effect.MembersOf(p.Effects)
	w.checksOut = slices.ContainsFunc(p.Change.Steps, func(s tasks.Step) bool { return s.Field == "commit" })
	switch len(units) {
	case 0:
	case 1:
		addUnit(&w.Intent, units[0], p)
	default:
		note("units")
	}
	if unknownFiles {
		note(hostrecord.UnknownFiles)
	}
	w.Wide = w.Irreversible != "" || len(units) > 0
	w.addTree(p)
	return w
}

// isChore reports whether a change that declares no effect only prepares another one of its module, or cleans
// up after that, like the download of an archive.
func isChore(c tasks.Change) bool { return len(c.Steps) == 1 && c.Steps[0].Field == "run" }

// isRecordable reports whether a declared name is that of one real file.
func isRecordable(name string) bool {
	isPattern := strings.Contains(name, effect.Wildcard) || strings.Contains(name, randomPart)
	if !path.IsAbs(name) || isPattern || path.Base(tidy(name)) == ".." || strings.Contains(name, "\x00") {
		return false
	}
	top, _, _ := strings.Cut(path.Clean(name)[1:], "/")
	return top != "proc" && top != "sys"
}
