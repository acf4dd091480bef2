package packages

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Upgraded upgrades all packages to the newest available version with apt, dnf,
// zypper or pacman, installing new dependencies as needed. Lists older than
// CacheAge count as a difference, though not as drift: apply refreshes them and
// then upgrades. Held packages, and those that the package manager cannot
// upgrade, are skipped.
// With apt, it also completes failed or interrupted installations; with Sources,
// those of their packages, and whatever its own upgrade has left half done. Use
// package reboot to reboot afterwards if needed.
//
// The probe simulates the upgrade, which takes a second or two.
type Upgraded struct {
	// Sources, if set, limits the upgrade to packages built from these source
	// packages, plus their new dependencies: for example "haproxy", or
	// "kronosnet" for libknet1. Sources with no installed package are ignored.
	// The probe fails if a hold or a required removal blocks the upgrade. apt
	// and dnf only.
	Sources []string

	Full bool // allow upgrades that remove packages: apt-get dist-upgrade, dnf --allowerasing

	// Autoremove removes dependencies that are no longer needed. With dnf, that
	// can include a package that a Set found already installed; use "dnf mark
	// install" to keep it. apt and dnf only.
	Autoremove bool

	LockTimeout time.Duration // as in Set
	CacheAge    time.Duration // as in Set
}

var (
	_ tasks.Task    = Upgraded{}
	_ tasks.Sampler = Upgraded{}
)

// String returns "packages upgraded", or "packages of SOURCES upgraded".
func (u Upgraded) String() string {
	if len(u.Sources) > 0 {
		return "packages of " + strings.Join(u.Sources, ", ") + " upgraded"
	}
	return "packages upgraded"
}

// sourceName matches source package names: Debian policy 5.6.1, plus what RPM
// allows.
var sourceName = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9+._-]*$`)

// Validate rejects negative durations, invalid source names, and Autoremove
// combined with Sources.
func (u Upgraded) Validate() error {
	for _, name := range u.Sources {
		if !sourceName().MatchString(name) {
			return fmt.Errorf("packages: %q is not a valid source package name", name)
		}
	}
	switch {
	case len(u.Sources) > 0 && u.Autoremove:
		return errors.New("packages: Autoremove affects all packages and cannot be combined with Sources")
	case u.LockTimeout < 0:
		return fmt.Errorf("packages: LockTimeout %v is negative", u.LockTimeout)
	case u.CacheAge < 0:
		return fmt.Errorf("packages: CacheAge %v is negative", u.CacheAge)
	}
	return nil
}

func (u Upgraded) age() time.Duration { return Set{CacheAge: u.CacheAge}.age() }

// halfDone are the states of dpkg(1) that a package is left in when something
// fails.
var halfDone = []string{"half-installed", "unpacked", "half-configured", "triggers-awaited", "triggers-pending"}

// verb returns the apt-get subcommand. Upgrades by name take their packages
// from $names.
func (u Upgraded) verb() []string {
	var verb []string
	switch {
	case len(u.Sources) > 0:
		verb = []string{"install", "--only-upgrade"}
		if !u.Full {
			verb = append(verb, "--no-remove")
		}
	case u.Full:
		verb = []string{"dist-upgrade"}
	default:
		verb = []string{"upgrade", "--with-new-pkgs"}
	}
	return verb
}

// upgrader holds one manager's probe and apply script.
type upgrader struct {
	name           Manager
	probe, upgrade func() sh.Script
}

func (u Upgraded) upgraders() []upgrader {
	return []upgrader{
		{APT, u.aptProbe, u.upgrade},
		{Pacman, u.pacmanProbe, u.pacmanUpgrade},
		{Zypper, u.zypperProbe, u.zypperUpgrade},
		{DNF, u.dnfProbe, u.dnfUpgrade},
	}
}

// Probe prints the package manager, "name|state" for each half-installed
// package, "name|version|new version" for each that would change, and "lists
// old" if they are stale, after which apt adds "lists exist" if it has any. An
// empty version means not installed. Lines that start with "unfinished" are
// about an earlier upgrade of the Sources.
func (u Upgraded) Probe() sh.Script {
	var all []branch
	for _, m := range u.upgraders() {
		all = append(all, branch{m.name, "echo " + sh.Script(m.name) + "\n" + m.probe()})
	}
	return ask(all...)
}

func (u Upgraded) aptProbe() sh.Script {
	args := append([]string{"-s", "-q"}, readOnly...)
	if u.Autoremove {
		args = append(args, "--auto-remove")
	}
	return u.tellUnfinished() + u.look() + `
undone=$(printf '%s\n' "$packages" | awk 'NF && $3 !~ /^(installed|config-files|not-installed)$/ { print $4 "|" $3 }')
[ -z "$undone" ] || printf '%s\n' "$undone" | sort
` + u.named(`plan=
said=$(TMPDIR=/dev/shm `+sh.Cmd("apt-get", append(args, u.verb()...)...)+u.names()+` 2>&1) && plan=$said || [ -n "$undone" ] || { printf '%s\n' "$said" >&2; exit 1; }
printf '%s\n' "$plan" | awk '
$1 == "Inst" || $1 == "Remv" {
	was = now = ""
	at = 3
	if ($at ~ /^\[/) { was = substr($at, 2); sub(/\].*/, "", was); at++ }
	if ($1 == "Inst") now = substr($at, 2)
	if (was != now) print $2 "|" was "|" now
}' | sort -u`) + `
` + tellAge(u.age())
}

// subjects returns the names of the markers for Sources, which no package can have.
func (u Upgraded) subjects() (all []string) {
	for _, name := range u.Sources {
		all = append(all, "source="+name)
	}
	return all
}

// tellUnfinished is empty without Sources, since the probe then lists all that is half done.
func (u Upgraded) tellUnfinished() sh.Script {
	if len(u.Sources) == 0 {
		return ""
	}
	return sh.Cmd("set", append([]string{"--"}, u.subjects()...)...) + "\n" + tellUnfinished + " || exit\n"
}

// look sets $packages to one "source selection state name" line per selected
// package.
func (u Upgraded) look() sh.Script {
	list := sh.Cmd("dpkg-query", "-W", "-f", `${source:Package} ${db:Status-Want} ${db:Status-Status} ${binary:Package}\n`)
	look := `packages=$(` + list + `) || exit`
	if len(u.Sources) > 0 {
		look += `
packages=$(printf '%s\n' "$packages" | ` + sh.Cmd("awk", "-v", "sources= "+strings.Join(u.Sources, " ")+" ", `index(sources, " " $1 " ")`) + `)
names=$(printf '%s\n' "$packages" | awk '$2 == "install" && $3 != "config-files" && $3 != "not-installed" { print $4 }')`
	}
	return look
}

// names returns apt's package arguments for an upgrade by name.
func (u Upgraded) names() sh.Script {
	if len(u.Sources) > 0 {
		return " -- $names"
	}
	return ""
}

// named skips script if Sources is set but matches no package.
func (u Upgraded) named(script sh.Script) sh.Script {
	if len(u.Sources) == 0 {
		return script
	}
	return `if [ -n "$names" ]; then
` + script + `
fi`
}

// Plan has one step for all packages, and one that finishes an earlier upgrade of the Sources.
func (u Upgraded) Plan(got string) (c tasks.Change, err error) {
	earlier, got := cutUnfinished(got)
	first, rest, _ := strings.Cut(got, "\n")
	if first == unmanaged {
		return c, errUnmanaged
	}
	upgraders := u.upgraders()
	i := slices.IndexFunc(upgraders, func(m upgrader) bool { return string(m.name) == first })
	if i < 0 {
		return c, fmt.Errorf("the probe printed %q, want the name of a package manager", first)
	}
	if m := upgraders[i].name; m != APT && m != DNF && (len(u.Sources) > 0 || u.Autoremove) {
		return c, &tasks.FinalError{Err: fmt.Errorf("%s does not support Sources or Autoremove; leave them unset", m)}
	}
	var was, want []string
	old, found := false, pkglists.Unknown
	for line := range strings.Lines(rest) {
		line = strings.TrimSuffix(line, "\n")
		f := strings.Split(line, "|")
		switch {
		case line == "lists exist":
			found = pkglists.Old
			continue
		case line == "lists old":
			old = true
			was = append(was, fmt.Sprintf("lists of packages older than %v", u.age()))
			want = append(want, "newer lists, and what they offer")
			continue
		case len(f) == 2 && f[0] != "" && slices.Contains(halfDone, f[1]):
			was, want = append(was, f[0]+" "+f[1]), append(want, f[0]+" "+installed)
			continue
		case len(f) != 3 || f[0] == "" || f[1] == f[2]:
			return c, fmt.Errorf("the probe printed %q, want package|version|new version", line)
		}
		for i := range f {
			if f[i] == "" {
				f[i] = notInstalled
			}
		}
		was, want = append(was, f[0]+" "+f[1]), append(want, f[0]+" "+f[2])
	}
	c.Add(transactionStep(was, want, upgraders[i].upgrade()))
	earlier.plan(&c, was, u.subjects(), u.LockTimeout)
	excuseStaleMarker(&c)
	if old && len(want) == 1 && len(c.Steps) == 1 {
		c.Found = found
	}
	return c, nil
}

// upgrade runs autoremove separately, because the upgrade can change which
// kernels are unneeded.
func (u Upgraded) upgrade() sh.Script {
	prepare, upgrade := sh.Group(repair), unattended(u.LockTimeout, u.verb()...)
	if len(u.Sources) > 0 {
		prepare, upgrade = markedRepair(u.subjects()), marked(u.subjects(), u.byName())
	}
	do := []sh.Script{
		sh.Group(installer.Await(aptLocks, "", u.LockTimeout)),
		prepare,
		sh.Group("if " + oldLists(u.age()) + "; then\n" + fetch + "\nfi"),
		upgrade,
	}
	if u.Autoremove {
		do = append(do, unattended(u.LockTimeout, "autoremove"))
	}
	return sh.Lines(do...)
}

// byName upgrades the packages built from Sources. apt-get marks named packages
// as manual, so it restores the automatic marks afterwards.
func (u Upgraded) byName() sh.Script {
	return sh.Group(u.look() + "\n" + u.named(`auto=$(apt-mark showauto -- $names) || exit
`+unattended(u.LockTimeout, append([]string{"-q"}, u.verb()...)...)+u.names()+`
status=$?
[ -z "$auto" ] || apt-mark auto -- $auto >/dev/null || exit
[ "$status" = 0 ] || exit "$status"`))
}

// Sample simulates a host with one outdated package.
func (Upgraded) Sample() (before, after string) { return "apt\nopenssl|1.0|1.1\n", "apt\n" }
