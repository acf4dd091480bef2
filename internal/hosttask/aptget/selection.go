// Package aptget has the tasks that run Debian's package manager.
package aptget

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The states of a [Selection].
const (
	Present = "present"
	Absent  = "absent"
	Latest  = "latest"
)

// Selection is the task that installs, upgrades or removes packages by name. Unlike
// packages.Set, it never updates the lists, and has wildcards and virtual packages.
type Selection = selection

type selection struct {
	Specs   []Spec
	State   string // as in the module; "fixed" is present, and repairs dependencies
	Options Options
}

func (s selection) String() string {
	title := "packages " + s.State
	for _, p := range s.Specs {
		title += " " + p.String()
	}
	return title
}

// names returns the names of the specs that keep accepts.
func (s selection) names(keep func(Spec) bool) (names []string) {
	for _, p := range s.Specs {
		if keep(p) {
			names = append(names, p.Name)
		}
	}
	return names
}

// needsLists reports whether dpkg's status cannot tell if a spec is satisfied.
func (s selection) needsLists(p Spec) bool {
	return s.State != Absent && (wild(p.Name) || wild(p.Version) || s.State == Latest && p.Op != "=")
}

func all(Spec) bool { return true }

// complete tests whether $apt_found has all packages as installed. Of several architectures, the first counts.
func (s selection) complete() sh.Script {
	return sh.Group(`apt_complete() {
	apt_has=' ' last=
	for line in $apt_found; do
		case $line in package\|*) line=${line#*|} ;; *) continue ;; esac
		name=${line%%|*}
		[ "$name" = "$last" ] || case ${line#*|*|} in installed\|*) apt_has="$apt_has$name " ;; esac
		last=$name
	done
	for name; do case $apt_has in *" $name "*) ;; *) return 1 ;; esac; done
}
apt_complete` + installer.Words(s.names(all)))
}

// provided prints "provided|NAME" for those in $@ that an installed package provides, unless
// the lists have a real package of that name, or apt-get would do something about it or fail.
func (s selection) provided() sh.Script {
	install := Options{Release: s.Options.Release}.simulate("install") + hosttask.If(s.State != Latest, " --no-upgrade")
	return `for name in $(dpkg-query -W -f '${db:Status-Status}, ${Provides}\n' | awk -F ', ' -v "asked= $* " '
$1 == "installed" { for (i = 2; i <= NF; i++) { sub(/ .*/, "", $i); if ($i != "" && index(asked, " " $i " ") && !seen[$i]++) print $i } }'); do
	case $(TMPDIR=/dev/shm apt-cache` + readOnly + ` policy -- "$name") in *'Candidate: (none)'*) ;; *) continue ;; esac
	said=$(` + install + ` -- "$name" 2>/dev/null) || continue
	case $said in *'
Inst '*) ;; *) echo "provided|$name" ;; esac
done`
}

func (s selection) Probe() sh.Script {
	script := "set --" + installer.Words(s.names(all)) + "\napt_found=$(" + listed + `) || exit
[ -z "$apt_found" ] || printf '%s\n' "$apt_found"`
	if s.State != Absent {
		script += "\n" + s.complete() + " || " + s.provided()
	}
	if names := s.names(s.needsLists); names != nil {
		script += "\nset --" + installer.Words(names) + "\n" + offered(s.Options.Release)
	}
	return script
}

func (s selection) Question() tasks.Question {
	switch {
	case slices.ContainsFunc(s.Specs, s.needsLists):
		return tasks.Question{}
	case s.State == Absent:
		return listedQuestion(s.Probe(), s.names(all), "")
	}
	return listedQuestion(s.Probe(), s.names(all), s.complete())
}

func (s selection) Sample() (before, after string) {
	for _, p := range s.Specs {
		if s.State != Absent {
			concrete := strings.NewReplacer("*", "", "?", "0")
			name, version := concrete.Replace(p.bare()), cmp.Or(concrete.Replace(p.Version), "1")
			lists := "offer|" + name + "|" + version + "|" + version + "\n"
			before, after = before+lists, after+lists+"package|"+name+"|all|installed|"+version+"|install\n"
		}
	}
	return before, after
}

func (s selection) Plan(got string) (tasks.Change, error) {
	is, err := parseStatus(got)
	if err != nil {
		return tasks.Change{}, err
	}
	specs, err := s.expand(is)
	switch {
	case err != nil:
		return tasks.Change{}, err
	case s.State == Absent:
		return s.removal(is, specs), nil
	}
	return s.installation(is, specs), nil
}

// expand replaces the wildcards in names.
func (s selection) expand(is status) (specs []Spec, err error) {
	var known []string
	for _, r := range is.records {
		if s.State == Absent {
			known = append(known, is.qualified(r.name, r.architecture))
		}
	}
	for _, o := range is.offers {
		if o.candidate != "" {
			known = append(known, o.name)
		}
	}
	for _, p := range s.Specs {
		if !wild(p.Name) {
			specs = append(specs, p)
			continue
		}
		before, pattern := len(specs), is.normal(p.Name)
		for _, name := range known {
			if matches(pattern, name) && strings.Contains(pattern, ":") == strings.Contains(name, ":") {
				specs = append(specs, Spec{name, p.Op, p.Version})
			}
		}
		if len(specs) == before && s.State != Absent {
			return nil, errors.New("No package(s) matching '" + p.Name + "' are in apt's lists; check the pattern, or set update_cache")
		}
	}
	return specs, nil
}

func (s selection) removal(is status, specs []Spec) tasks.Change {
	var d installer.Difference
	var names []string
	for _, p := range specs {
		r := is.record(p.Name)
		if r.state != notInstalled && (r.state != configFiles || s.Options.Purge) && p.accepts(r.version) {
			d.Add(p.Name, r.String(), notInstalled)
			names = append(names, p.Name)
		}
	}
	return s.transaction(d, "remove", " --"+installer.Words(names), "")
}

func (s selection) installation(is status, specs []Spec) tasks.Change {
	var d installer.Difference
	var words, manual []string
	var guards sh.Script
	for _, p := range specs {
		r := is.record(p.Name)
		o, _ := is.offer(p.Name)
		want := cmp.Or(p.Version, installed)
		if i := slices.IndexFunc(o.versions, p.accepts); p.Op == "=" && i >= 0 {
			want = o.versions[i]
		} else if p.Op != "=" && o.candidate != "" && p.accepts(o.candidate) {
			want = o.candidate
		}
		newer := (s.State == Latest || wild(p.Version)) && slices.Contains(o.versions, want) && want != r.version
		if _, automatic := is.find(is.automatic, p.Name); automatic && r.state == installed {
			manual = append(manual, p.Name)
		}
		switch {
		case r.state == installed && p.accepts(r.version) && !newer:
			continue
		case r.state != installed && (s.Options.OnlyUpgrade || p.Op == "" && slices.Contains(is.provided, p.Name)):
			continue
		case p.Op == "=":
			words = append(words, p.Name+"="+want)
		case p.Op == ">=":
			guards += s.atLeast(p)
			fallthrough
		default:
			words = append(words, p.Name)
		}
		if want == p.Version && p.Op == ">=" {
			want = ">=" + want
		}
		d.Add(p.Name, r.String(), want)
	}
	arguments := " --" + installer.Words(words)
	if s.State == "fixed" {
		arguments = " --fix-broken" + arguments
	}
	c := s.transaction(d, "install", arguments, guards)
	if manual != nil {
		c.Steps = append(c.Steps, tasks.Step{
			Op: tasks.Update, Field: Marked, Was: strings.Join(manual, " ") + " automatic", Want: strings.Join(manual, " ") + " manual",
			Do: s.Options.Locked("apt-mark manual --" + installer.Words(manual) + " >/dev/null"),
		})
	}
	return c
}

// Marked is the field of the step that keeps autoremove away from requested packages.
const Marked = "marked"

// atLeast exits unless the version that apt-get would install is recent enough.
func (s selection) atLeast(p Spec) sh.Script {
	return "set -- " + sh.Word(p.Name) + "\nversion=$(" + offered(s.Options.Release) + ` | cut -d'|' -f3)
dpkg --compare-versions "$version" ge ` + sh.Word(p.Version) + " || { " + sh.Cmd("echo", NoVersion(p.String()).Error()) + " >&2; exit 100; }\n"
}

// transaction returns the change that runs apt-get. Its preview never fails, because the
// lists may be stale, or lack a repository that is only planned.
func (s selection) transaction(d installer.Difference, verb string, arguments, guards sh.Script) tasks.Change {
	c := d.Change(s.Options.unattended(guards + login.Parsable + s.Options.aptGet(verb) + arguments))
	if !c.Empty() {
		c.Steps[0].Preview = s.Options.simulate(verb) + arguments + " 2>&1 | " + sh.Cmd("awk", "-v", "asked= "+strings.Join(s.names(all), " ")+" ", `
sub(/^E: /, "") { print "with the current package lists: " $0 }
index(asked, " " $2 " ") { next }
$1 == "Inst" { print ($3 ~ /^[[]/ ? "upgrades" : "installs"), $2 }
$1 == "Remv" || $1 == "Purg" { print "removes", $2 }`)
	}
	return c
}
