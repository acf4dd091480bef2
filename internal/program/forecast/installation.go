package forecast

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// installation is a task that may install packages.
type installation struct {
	cause    string
	names    []string         // of the packages that it asks for; "" if one is not known
	manifest *effect.Manifest // nil if it may bring anything
}

// install records the view's task as an installation.
func (v *View) install(e effect.Effects) {
	in := installation{cause: v.title, manifest: effect.ManifestOf(e)}
	if in.manifest != nil && v.Cause(in.manifest.Sources) != "" {
		in.manifest = nil
	}
	for _, r := range e.Alters {
		if r.Kind == effect.Package {
			in.names = append(in.names, canonical(r).Name)
		}
	}
	v.own.installations = append(v.own.installations, in)
}

// lastInstallation returns the title of the last installation for which concerns holds, or "".
func (f *Forecast) lastInstallation(concerns func(installation) bool) string {
	for _, in := range slices.Backward(slices.Concat(f.machine.shared.installations, f.own.installations)) {
		if concerns(in) {
			return in.cause
		}
	}
	return ""
}

// Packager returns the title of a task that asks for a package which is named like the missing file of a
// task, or ""; see [effect.Packaged].
func (f *Forecast) Packager(e effect.Effects) string {
	i := slices.IndexFunc(e.Reads, func(r effect.Resource) bool { return r.Kind == effect.Path })
	if i < 0 || !effect.Has(e, effect.Packaged) {
		return ""
	}
	return f.lastInstallation(func(in installation) bool {
		return slices.Contains(in.names, "") || namedAfter(e.Reads[i].Name, in.names)
	})
}

// Packages implements [effect.State].
func (v *View) Packages() (map[string]string, error) {
	causes := map[string]string{}
	cause := cmp.Or(v.latest().removal, v.lastInstallation(func(in installation) bool {
		if in.manifest == nil {
			return len(in.names) > 0 // pip and npm have none of the system's packages
		}
		names, removes, known := v.transaction(in.manifest)
		for _, name := range names {
			causes[name] = in.cause
		}
		return removes || !known
	}))
	for _, l := range []*layer{&v.machine.shared, &v.own} {
		for r, m := range l.marks {
			if r.Kind == effect.Package {
				causes[r.Name] = m.cause
			}
		}
	}
	cause = cmp.Or(cause, causes[""])
	if cause != "" {
		return nil, &UnknownError{cause}
	}
	return causes, nil
}

// MayBring returns the title of an installation that may create or replace something that a task
// reads, or "". A task that does not say what it misses may miss anything.
func (v *View) MayBring(reads []effect.Resource) string {
	reads = things(reads)
	return v.lastInstallation(func(in installation) bool {
		return in.manifest == nil || len(reads) == 0 || slices.ContainsFunc(reads, func(r effect.Resource) bool { return v.brings(in.manifest, r) })
	})
}

// MayCreate is like MayBring, but includes planned commands, and services that create files of their own.
func (v *View) MayCreate(reads []effect.Resource) string {
	if cause := v.LastCommand(); cause != "" {
		return cause
	}
	return cmp.Or(v.mayWrite(things(reads)), v.MayBring(reads))
}

// things returns the files, accounts and so on among the reads of a task.
func things(reads []effect.Resource) (all []effect.Resource) {
	for _, r := range reads {
		switch r.Kind {
		case effect.PackageLists:
		case effect.Matching:
			all = append(all, effect.Resource{Kind: effect.Tree, Name: path.Dir(r.Name)})
		default:
			all = append(all, r)
		}
	}
	return all
}

// mayWrite returns the title of a planned change to a unit whose service may create one of the resources, or "".
func (v *View) mayWrite(reads []effect.Resource) string {
	cause := v.latest().unit
	if cause == "" || len(reads) == 0 {
		return cause
	}
	var units []string
	for _, l := range []*layer{&v.own, &v.machine.shared} {
		for r := range l.marks {
			if r.Kind == effect.Unit {
				units = append(units, strings.TrimSuffix(r.Name, path.Ext(r.Name)))
			}
		}
	}
	for _, r := range reads {
		switch {
		case r.Kind == effect.Package || r.Kind == effect.User || r.Kind == effect.Group:
		case !isFile(r) || !isStatic(r.Name) || slices.Contains(units, "") || namedAfter(r.Name, units):
			return cause
		}
	}
	return ""
}

// brings reports whether the packages of a manifest may create or replace a resource.
func (v *View) brings(m *effect.Manifest, r effect.Resource) bool {
	packages, _, known := v.transaction(m)
	if !known || len(packages) == 0 {
		return !known
	}
	name := canonical(r).Name
	ifContents := func(holds func(contents) bool) bool {
		listing, known := v.contents(m)
		return !known || holds(parseContents(listing))
	}
	switch r.Kind {
	case effect.Package:
		return name == "" || slices.Contains(packages, name)
	case effect.Unit:
		return ifContents(contents.addsUnits)
	case effect.User, effect.Group:
		return (name == "" || !v.disk.account(r.Kind, name).exists) && ifContents(func(c contents) bool { return c.addsAccount(name) })
	case effect.Path, effect.Tree:
	default:
		return true
	}
	if !isFile(r) { // a relative path is not where packages go
		return false
	}
	at, _, err := v.walkUntil(r.Name, true, func(at place) bool { return at.Type == effect.Absent && !at.hidden })
	switch {
	case err != nil || at.hidden:
		return true
	case at.Type == effect.Absent:
		return startsLike(path.Base(at.Path), packages) || ifContents(func(c contents) bool { return c.mayCreate(at.Path) })
	case at.Type != effect.Directory:
		return ifContents(func(c contents) bool { return c.mayReplace(at.Path) })
	case r.Kind == effect.Tree:
		return isShared(at.Path) || startsLike(path.Base(at.Path), packages) || ifContents(func(c contents) bool { return c.mayAddTo(at.Path) })
	}
	return false
}

// transaction returns the packages that a manifest installs or upgrades, and whether it removes any.
func (v *View) transaction(m *effect.Manifest) (names []string, removes, known bool) {
	text, known := v.ask("", m.Packages)
	for name := range strings.FieldsSeq(text) {
		if strings.HasPrefix(name, "-") {
			removes = true
		} else {
			names = append(names, name)
		}
	}
	return names, removes, known
}

// maxDownload is how many bytes of packages a host fetches in one check, to list their files.
const maxDownload = 64 << 20

// contents returns the listing of a manifest's packages, as long as the host may download them.
func (v *View) contents(m *effect.Manifest) (listing string, known bool) {
	_, asked := v.answers[m.Contents]
	text, known := v.ask(fmt.Sprintf("budget=%d\n", maxDownload-v.downloaded), m.Contents)
	first, listing, _ := strings.Cut(text, "\n")
	if size, _ := strconv.Atoi(first); !asked && size <= maxDownload-v.downloaded {
		v.downloaded += size
	}
	return listing, known
}

// answer is the output of a manifest's script.
type answer struct {
	text  string
	known bool
}

// ask runs a script of a manifest after some assignments, unless the host has run it before.
func (v *View) ask(assignments, script string) (text string, known bool) {
	a, asked := v.answers[script]
	if !asked && v.disk.Run != nil {
		a.text, a.known = v.disk.Run(sh.Script(assignments + script))
		put(&v.answers, script, a)
	}
	return a.text, a.known
}
