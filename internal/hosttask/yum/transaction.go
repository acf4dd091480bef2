// Package yum has the task that runs dnf or yum.
package yum

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The states of a [Transaction].
const (
	Present = "present"
	Absent  = "absent"
	Latest  = "latest"
)

// Transaction is the task that runs dnf, unless rpm's database shows that it would do nothing.
type Transaction = transaction

type transaction struct {
	Specs       []string
	State       string
	Root        string
	Directory   string // for downloads
	LockTimeout int    // in seconds
	Version     int    // of dnf, unless it is the host's usual one

	Settings         Settings
	Options, Filters []string // for all commands, and for upgrading

	Refresh, UpdateOnly, Autoremove, Downgrade, DownloadOnly, Erase, Verify bool

	Copies installer.Copies
}

func (t transaction) String() string {
	return web.Public(strings.Join(append([]string{"packages", t.State}, t.Specs...), " "))
}

func (t transaction) rpm() sh.Script {
	if t.Root != "" {
		return sh.Cmd("rpm", "--nodigest", "--nosignature", "--root", t.Root)
	}
	return "rpm --nodigest --nosignature"
}

// listed sets $rpm_found to the packages whose names match the patterns in $@.
func (t transaction) listed() sh.Script {
	return `rpm_found=$(` + t.rpm() + ` -qa --qf ` + sh.Word(rpmFormat) + ` "$@") && rpm_found=$(printf '%s\n' "$rpm_found" | sort -u)`
}

// Probe prints the installed packages that the specs may mean. For the spec at position N it
// adds "provided|N" if another package provides it, "settled|N" if only dnf's lists show that it
// needs no change, and "file|N|..." or "unreadable|N" for a file. See also [transaction.upToDate].
func (t transaction) Probe() sh.Script {
	var script sh.Script
	var patterns []string
	if slices.ContainsFunc(t.Specs, installer.IsURL) {
		script = installer.Scratch
	}
	var files, others sh.Script
	for i, spec := range t.Specs {
		n := sh.Script(fmt.Sprint(i))
		switch {
		case IsFile(spec):
			files += "if " + installer.Locate(t.Copies.Of(spec), "package.rpm", t.Verify) +
				` 2>/dev/null && has=$(` + t.rpm() + " -qp --qf " + sh.Word(rpmFormat) + ` "$to"); then
	echo "file|` + n + `|$has"; set -- "$@" "${has%%|*}"
else echo "unreadable|` + n + "\"\nfi\n"
		case !IsGroup(spec):
			patterns = append(patterns, stems(spec)...)
			others += t.inquiry(spec, n)
		}
	}
	if files == "" && patterns == nil {
		return ""
	}
	script += "set --" + installer.Words(patterns) + "\n" + files + "rpm_found=\n[ $# = 0 ] || " + sh.Group(t.listed()) + ` || exit
[ -z "$rpm_found" ] || printf '%s\n' "$rpm_found"
` + t.FindDNF() + others + t.upToDate()
	return script
}

// named tests whether $rpm_found has a package of that name.
func named(name string) sh.Script {
	return "case \"\n$rpm_found\" in *" + sh.Word("\n"+name+"|") + "*) ;; *) false ;; esac"
}

// unprovided tests whether $rpm_providers, which answers for many names, has no provider of one.
func unprovided(name string) sh.Script {
	return "case \"$rpm_providers\n\" in *" + sh.Word("no package provides "+name+"\n") + "*) ;; *) false ;; esac"
}

var plainName = lazyregexp.New(`^\w[\w+-]*$`)

// Question lists the packages of all transactions at once, if they only have plain names.
func (t transaction) Question() tasks.Question {
	var patterns []string
	var complete []sh.Script
	for _, spec := range t.Specs {
		if !plainName().MatchString(spec) || t.State == Latest {
			return tasks.Question{}
		}
		patterns = append(patterns, stems(spec)...)
		if t.State != Absent {
			complete = append(complete, named(spec))
		} else {
			complete = append(complete, sh.Group(named(spec)+" || "+unprovided(spec)))
		}
	}
	if patterns == nil {
		return tasks.Question{}
	}
	return tasks.Question{
		Probe: t.Probe(), Subject: strings.Join(patterns, " "),
		Query: "rpm_query() {\nIFS=' '; set -- $*\n" + t.listed() + ` || return
rpm_listed=$rpm_found
rpm_providers=$(` + t.rpm() + ` -q --whatprovides "$@" 2>/dev/null) || :
}
rpm_query "$@" || return
` + hosttask.DivideByName("rpm_listed", "$1"),
		Answer: sh.Lines(`eval "rpm_found=\$rpm_listed$1"`, sh.Lines(complete...), `printf %s "$rpm_found"`),
	}
}

func (t transaction) Sample() (before, after string) {
	for i := range t.Specs {
		if t.State != Absent && t.Probe() != "" {
			after += fmt.Sprintf("provided|%d\nsettled|%[1]d\n", i)
		}
	}
	return "", after
}

// findings are what the probe has printed. The keys are positions of specs.
type findings struct {
	installed                     []rpm
	files                         map[string]rpm
	provided, settled, unreadable map[string]bool
	current, old                  bool
}

func parse(got string) (findings, error) {
	is := findings{files: map[string]rpm{}, provided: map[string]bool{}, settled: map[string]bool{}, unreadable: map[string]bool{}}
	for line := range strings.Lines(got) {
		switch f := strings.Split(strings.TrimSuffix(line, "\n"), "|"); {
		case len(f) == 5:
			is.installed = append(is.installed, rpm{f[0], f[1], f[2], f[3], f[4]})
		case len(f) == 7 && f[0] == "file":
			is.files[f[1]] = rpm{f[2], f[3], f[4], f[5], f[6]}
		case len(f) == 2 && f[0] == "provided":
			is.provided[f[1]] = true
		case len(f) == 2 && f[0] == "settled":
			is.settled[f[1]] = true
		case len(f) == 2 && f[0] == "unreadable":
			is.unreadable[f[1]] = true
		case line == "current\n":
			is.current = true
		case line == "old\n":
			is.old = true
		default:
			return is, fmt.Errorf("the probe printed %q, want a package", line)
		}
	}
	return is, nil
}

func (t transaction) Plan(got string) (c tasks.Change, err error) {
	is, err := parse(got)
	if err != nil {
		return c, err
	}
	current := is.current || t.State != Latest && !t.UpdateOnly
	var d installer.Difference
	var w work
	for i, given := range t.Specs {
		n, spec := fmt.Sprint(i), given
		if is.unreadable[n] {
			return c, fmt.Errorf("cannot read the package %s", web.Public(spec))
		}
		if p, ok := is.files[n]; ok {
			spec = p.name + "-" + p.epoch + ":" + p.version + "-" + p.release + "." + p.architecture
		}
		at := t.match(is, spec)
		has, virtual := at >= 0 || is.provided[n], at < 0 && is.provided[n] && !isPath(spec)
		switch {
		case IsGroup(spec) || t.DownloadOnly:
			w.change = append(w.change, given)
			if t.State == Latest && IsGroup(spec) {
				w.upgrade = append(w.upgrade, given)
			}
		case t.State == Absent && virtual && !is.settled[n]:
			w.virtual = append(w.virtual, given)
		case t.State == Absent && has && !virtual:
			was := "installed"
			if at >= 0 {
				was = is.installed[at].String()
			}
			d.Add(spec, was, "not-installed")
			w.change = append(w.change, given)
		case t.State == Absent, !has && t.UpdateOnly:
		case !has:
			d.Add(spec, "not-installed", "installed")
			w.change = append(w.change, given)
		case virtual && t.State == Latest && !t.UpdateOnly && !wild(spec):
			if !current || !is.settled[n] {
				w.virtual = append(w.virtual, given)
			}
		default:
			if open := !is.settled[n] && !t.UpdateOnly && !t.UpgradesAll(); open && wild(spec) {
				w.change = append(w.change, given)
			} else if open && virtual {
				w.virtual = append(w.virtual, given)
			}
			if !current && !IsFile(given) {
				w.upgrade = append(w.upgrade, given)
			}
		}
	}
	switch do := t.script(w); {
	case !d.Empty():
		return d.Change(do), nil
	case w.change != nil || w.virtual != nil || w.upgrade != nil || t.Autoremove || t.OnlyRefreshes():
		c, err = installer.Work{Title: "dnf", Do: do}.Plan("")
	}
	if t.OnlyRefreshes() {
		c.Found = pkglists.Old
	} else if is.old && w.upgrade != nil && w.change == nil && !t.Autoremove {
		c.Found = pkglists.Unknown
	}
	return c, err
}

// match returns the position of an installed package that satisfies a spec, or -1.
func (t transaction) match(is findings, spec string) int {
	return slices.IndexFunc(is.installed, func(p rpm) bool {
		return p.is(spec) || t.State != Absent && !t.Downgrade && p.supersedes(spec)
	})
}

// UpgradesAll reports whether all installed packages are to be upgraded.
func (t transaction) UpgradesAll() bool {
	return t.State == Latest && slices.Equal(t.Specs, []string{"*"})
}

// OnlyRefreshes reports whether it only renews the package lists.
func (t transaction) OnlyRefreshes() bool { return t.Refresh && len(t.Specs) == 0 && !t.Autoremove }
