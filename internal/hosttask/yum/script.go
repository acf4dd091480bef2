package yum

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// work has the specs that dnf is to install or remove, and to upgrade. A virtual one is provided by
// an installed package of another name.
type work struct{ change, virtual, upgrade []string }

// script runs dnf, and then prints "Installed: PACKAGE" and the like for what has changed.
func (t transaction) script(w work) sh.Script {
	verb, state := t.state()
	var steps []sh.Script
	if t.Root != "" {
		steps = append(steps, sh.Group("[ -d "+sh.Word(t.Root)+" ] || { echo 'installroot must be a directory' >&2; false; }"))
	}
	if t.Refresh {
		steps = append(steps, "run clean expire-cache", "run makecache")
	}
	if t.State == Absent {
		steps = append(steps, t.removal(w)...)
	} else {
		steps = append(steps, t.installation(w)...)
	}
	locks := []string{t.Root + "/var/lib/rpm/.rpm.lock", t.Root + "/usr/lib/sysimage/rpm/.rpm.lock"}
	missing := "this host has neither dnf nor yum"
	if t.Version == 5 {
		missing = "this host does not have dnf5"
	}
	return sh.Group(installer.Await(locks, "", time.Duration(max(t.LockTimeout, 1))*time.Second)) + "\n" + t.FindDNF() +
		`[ -n "$dnf" ] || { echo ` + sh.Word(missing) + ` >&2; exit 1; }
if dnf5
then run() { "$dnf" -y` + t.options(true) + ` "$@"; }
else run() { "$dnf" -y` + t.options(false) + ` "$@"; }
fi
set --
` + installer.Scratch + state + ` | sort >"$scratch/before"
` + sh.Group(sh.Lines(append(steps, ":")...)) + ` || exit
` + state + ` | sort >"$scratch/after"
comm -13 "$scratch/before" "$scratch/after" | sed 's/^/` + verb + `: /'
comm -23 "$scratch/before" "$scratch/after" | sed 's/^/Removed: /'`
}

// state returns a script that lists what dnf may change, and the word for a new line of it.
func (t transaction) state() (verb, list sh.Script) {
	if t.DownloadOnly {
		dir := t.Root + "/var/cache"
		if t.Directory != "" {
			dir = t.Directory
		}
		return "Downloaded", sh.Cmd("find", dir) + ` -name '*.rpm' 2>/dev/null | sed 's|.*/||'`
	}
	return "Installed", sh.Group(t.rpm() + ` -qa --qf '%{NAME}-%{VERSION}-%{RELEASE}.%{ARCH}\n' | sed '/^gpg-pubkey-/d'
cat ` + sh.Word(t.Root+"/etc/dnf/modules.d") + `/*.module 2>/dev/null | awk -F ' *= *' '{ has[$1] = $2 }
$1 == "state" && $2 != "" { print "module", has["name"], $2, has["stream"], has["profiles"] }'`)
}

func (t transaction) installation(w work) (steps []sh.Script) {
	options := hosttask.If(t.Erase, " --allowerasing") + hosttask.If(t.DownloadOnly, " --downloadonly")
	if t.DownloadOnly && t.Directory != "" {
		steps = append(steps, sh.Group("destination=\ndnf5 || destination="+sh.Word("--destdir="+t.Directory)))
		options += ` ${destination:+"$destination"}`
	}
	for i, spec := range w.change {
		if IsFile(spec) {
			steps = append(steps, installer.Locate(t.Copies.Of(spec), fmt.Sprintf("file%d.rpm", i), t.Verify), `set -- "$@" "$to"`)
		} else {
			steps = append(steps, `set -- "$@" `+sh.Word(spec))
		}
	}
	for _, spec := range w.virtual { // install would upgrade the provider; yum 3 has no repoquery
		install, otherwise := `set -- "$@" `+sh.Word(spec), sh.Script(":")
		if t.State == Latest { // only the module for dnf 4 takes a provider for the package
			otherwise = "if dnf5; then " + install + "; else run upgrade" + options + installer.Words(t.Filters) + " " + sh.Word(spec) + "; fi"
		}
		steps = append(steps, "listed=$(yum3 || run -q repoquery "+sh.Word(spec)+")",
			`if [ -n "$listed" ]; then `+install+"; else "+otherwise+"; fi")
	}
	if w.change != nil || w.virtual != nil {
		if t.Filters != nil { // the module for dnf 4 filters only upgrades
			steps = append(steps, sh.Group(`[ $# = 0 ] || ! dnf5 || set --`+installer.Words(t.Filters)+` "$@"`))
		}
		steps = append(steps, sh.Group(`[ $# = 0 ] || run install`+options+` "$@"`))
	}
	upgrade := "run upgrade" + options + installer.Words(t.Filters) + hosttask.If(!t.UpgradesAll(), installer.Words(w.upgrade))
	switch {
	case w.upgrade == nil:
	case t.State == Latest:
		steps = append(steps, upgrade)
	default: // only the module for dnf 4 takes update_only for a wish to upgrade
		steps = append(steps, sh.Group("dnf5 || "+upgrade))
	}
	return steps
}

func (t transaction) removal(w work) (steps []sh.Script) {
	var resets []sh.Script
	for _, spec := range w.change {
		if IsGroup(spec) { // a module's stream stays enabled unless it is reset
			name := sh.Word(spec[1:])
			resets = append(resets, "if ! dnf5 && run -q module list "+name+" >/dev/null 2>&1; then run module reset "+name+"; fi")
		}
	}
	// The command of dnf 4 would remove the provider even if a repository has a package of that name,
	// and that of dnf 5 may not look for providers.
	for _, spec := range w.virtual {
		providers := "$(" + t.rpm() + ` -qa --qf '%{NAME}\n' ` + sh.Word("providename="+spec) + ")"
		steps = append(steps, "listed=$(dnf5 || yum3 || run -q repoquery "+sh.Word(spec)+")",
			sh.Group(`[ -n "$listed" ] || set -- "$@" `+providers))
	}
	if w.change != nil || w.virtual != nil {
		steps = append(steps, `set -- "$@"`+installer.Words(w.change), sh.Group(`[ $# = 0 ] || `+t.remove()))
	}
	return append(append(steps, resets...), hosttask.If(t.Autoremove, "run autoremove"))
}

// remove removes the packages in $@. The command of that name also removes what depends on them,
// like Ansible's module for dnf 4. That for dnf 5 needs allowerasing for it, like the command "do".
// In releases without that command, a dry run finds the dependents. Its status is never 0 if there is
// work, so only its output shows that it has succeeded.
func (t transaction) remove() sh.Script {
	if t.Erase {
		return `run remove "$@"`
	}
	return `if ! dnf5; then run remove "$@"
elif "$dnf" do --help >/dev/null 2>&1; then run do --action=remove "$@"
else
	table=$(export LC_ALL=C; run --assumeno remove "$@" 2>&1)
	case $table in *'Transaction Summary'* | *'Nothing to do'*) ;; *) printf '%s\n' "$table" >&2; exit 1 ;; esac
	dependents=$(printf '%s\n' "$table" | awk '/^[^ ]/ { on = /^Removing dependent/ } on && /^ [^ ]/ { printf " %s", $1 }')
	if [ -z "$dependents" ]; then run remove "$@"
	else echo "Error: installed packages depend on what is to be removed:$dependents; set allowerasing to remove them too" >&2; false
	fi
fi`
}

// Remarks returns the results that concern modules, and the packages that update_only leaves out.
func (t transaction) Remarks(got, stdout string) (all []string) {
	is, _ := parse(got) // Plan has read it
	for i, spec := range t.Specs {
		name, _, _ := strings.Cut(strings.ReplaceAll(spec[1:], "/", ":"), ":")
		enabled := " module " + name + " enabled "
		was, now := strings.Contains(stdout, "Removed:"+enabled), strings.Contains(stdout, "Installed:"+enabled)
		switch {
		case IsGroup(spec) && now && !was:
			all = append(all, "Module "+spec[1:]+" installed.")
		case IsGroup(spec) && was && !now:
			all = append(all, "Module "+spec[1:]+" removed.")
		case t.UpdateOnly && t.State != Absent && !IsGroup(spec) && !IsFile(spec) && t.match(is, spec) < 0 && !is.provided[strconv.Itoa(i)]:
			all = append(all, "Packages providing "+spec+" not installed due to update_only specified")
		}
	}
	return all
}
