package pkgtool

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// DistUpgrade is a state that only zypper has.
const DistUpgrade = "dist-upgrade"

// Zypper returns the task that runs zypper.
func Zypper(w Wish, recommends bool) (tasks.Task, error) {
	r := zypperRequest{wish: w, Recommends: recommends}
	everything := slices.Equal(r.Names, []string{"*"})
	switch {
	case r.State == DistUpgrade && !everything:
		return r, errors.New("state: dist-upgrade needs the name *")
	case r.State == DistUpgrade:
		r.Verb, r.State = DistUpgrade, Latest
	case r.State == Latest && everything:
		r.Verb = "update"
	case r.State != Absent:
		r.Verb = "install"
	case slices.ContainsFunc(r.Names, func(name string) bool { return isRPM(name) || name[0] == '+' }):
		return r, errors.New("state: absent takes neither a file, a URL nor the prefix +")
	default:
		r.Verb = "remove"
	}
	return r, nil
}

// What zypper's scripts print.
const (
	Solvable      = "<solvable " // a package in a transaction
	RebootNeeded  = "hrun: zypper asks for a reboot"
	Transactional = "transactional\n" // the probe's output if the system is read-only
)

var zypperSpec = lazyregexp.New(`(?s)^([-~+]?)(.*?)((?:[<>]=?|=)[0-9.-]*)?$`)

func isRPM(name string) bool { return installer.IsURL(name) || strings.HasSuffix(name, ".rpm") }

// zypperRequest is the task that runs zypper. A name may be a capability, have a version, or start
// with - to be removed.
type zypperRequest struct {
	wish
	Verb       string
	Recommends bool
}

func (r zypperRequest) Effects(got string) effect.Effects {
	return r.effects(got, "/etc/zypp")
}

// command returns zypper's command with its options.
func (r zypperRequest) command() []string {
	words := []string{r.Verb}
	if r.Verb != DistUpgrade {
		words = append(words, "--type", "package")
	}
	if r.State == Absent {
		return words
	}
	words = append(words, "--auto-agree-with-licenses")
	if !r.Recommends {
		words = append(words, "--no-recommends")
	}
	if slices.ContainsFunc(r.Names, func(name string) bool { return !isRPM(name) && zypperSpec().FindStringSubmatch(name)[3] != "" }) {
		words = append(words, "--oldpackage")
	}
	return words
}

// Probe asks rpm about names, and zypper about all that rpm cannot decide. That needs recent lists.
func (r zypperRequest) Probe() sh.Script {
	script := report + login.Directory + `if [ -e /usr/sbin/transactional-update ] && [ ! -w / ]
then printf ` + sh.Word(Transactional) + `; exit; fi
installed=$(rpm --nodigest --nosignature -qa --qf ' %{NAME} ') || exit
has() { case $installed in *" $1 "*) ;; *) false ;; esac; }
provided() { rpm --nodigest --nosignature -q --whatprovides -- "$1" >/dev/null 2>&1; }
doubt=` + hosttask.If(r.Refresh, oldLists) + `
settled() {
	! ` + sh.Group(pkglists.OldZypper(time.Hour)) + ` || { doubt=` + oldLists + `; return 1; }
	said=$(` + pkglists.AskZypper(` "$@"`, append(r.command(), "--dry-run")...) + ` 2>/dev/null) &&
	case $said in *'` + Solvable + `'*) false ;; esac
}
`
	if r.Verb == DistUpgrade || r.Verb == "update" {
		return script + hosttask.If(!r.Refresh, "settled || ") + `report '*' "$doubt" ''`
	}
	script += "set --\n"
	for _, given := range r.Names {
		m := zypperSpec().FindStringSubmatch(given)
		name, spec, removes := sh.Word(m[2]), m[2]+m[3], m[1] == "-" || m[1] == "~"
		open := `set -- "$@" ` + sh.Word("+"+spec)
		switch {
		case isRPM(given) && installer.IsURL(given):
			script += sh.Cmd("report", given, "", "")
		case isRPM(given):
			script += `set -- "$@" ` + sh.Word(given)
		case r.State == Absent:
			script += "! has " + name + " || " + sh.Cmd("report", spec, "installed", "not-installed")
		case removes && (m[3] == "" || r.State == Latest):
			script += "! has " + name + " || " + sh.Cmd("report", spec, "installed", "not-installed", "-"+spec)
		case removes: // Ansible does not look such a name up, and so treats it as absent
		case !plainName().MatchString(m[2]):
			script += open
		default:
			installed := cmp.Or(hosttask.If(m[3] == "" && r.State != Latest, ":"), open)
			script += "if has " + name + "; then " + installed + "; elif provided " + name + "; then " + open +
				"; else " + sh.Cmd("report", spec, "not-installed", "installed", "+"+spec) + "; fi"
		}
		script += "\n"
	}
	return script + "[ $# = 0 ] || " + hosttask.If(!r.Refresh, `settled -- "$@" || `) + `for name; do report "${name#+}" "$doubt" '' "$name"; done`
}

// Plan runs zypper again if it has upgraded itself first, as the status 103 indicates.
func (r zypperRequest) Plan(got string) (tasks.Change, error) {
	if got == Transactional {
		return tasks.Change{}, nil
	}
	return plan(got, "zypper", r.Refresh, func(arguments []string) sh.Script {
		const run = "zypper --non-interactive --xmlout --quiet"
		script := login.Directory + "export ZYPP_LOCK_TIMEOUT=300\n" + hosttask.If(r.Refresh, run+" refresh || exit\n")
		if arguments == nil {
			return script
		}
		command := run + installer.Words(r.command())
		if r.Verb == "install" || r.Verb == "remove" {
			command += " --" + installer.Words(arguments)
		}
		return script + `change() { ` + command + `; status=$?; }
change
[ $status != 103 ] || change
[ $status = 102 ] || exit $status
echo '` + RebootNeeded + `'`
	})
}
