package packages

import (
	"cmp"
	"fmt"
	"html"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/login"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/installer"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/internal/pkglists"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const distUpgrade = "dist-upgrade"

func zypper(c *module.Call) (module.Result, error) {
	c.Require("name")
	state := c.Choice("state", present, "installed", latest, absent, "removed", distUpgrade)
	r := zypperRequest{wish: readWish(c, state), Recommends: !c.Bool("disable_recommends", true)}
	everything := slices.Equal(r.Names, []string{"*"})
	switch {
	case state == distUpgrade && !everything:
		c.Invalid("state: dist-upgrade needs the name *")
	case state == distUpgrade:
		r.Verb, r.State = distUpgrade, latest
	case state == latest && everything:
		r.Verb = "update"
	case r.State != absent:
		r.Verb = "install"
	case slices.ContainsFunc(r.Names, func(name string) bool { return isRPM(name) || name[0] == '+' }):
		c.Invalid("state: absent takes neither a file, a URL nor the prefix +")
	default:
		r.Verb = "remove"
	}
	o, err := c.Do(r)
	if o.Before == transactional {
		return nil, module.Unsupportedf("hrun cannot change packages through transactional-update")
	}
	result := output(o, err)
	if problems := matches(zypperProblem(), o.Stdout); o.Status > 0 && len(problems) > 0 {
		result["msg"] = html.UnescapeString(strings.Join(problems, "\n"))
		first, _, _ := strings.Cut(problems[0], "\n")
		err = fmt.Errorf("%w: %s", err, html.UnescapeString(first)) // its standard error is empty
	}
	switch {
	case o.Planned && o.Before == "": // only the lists would change
		result["changed"] = false
	case err == nil && !o.Planned && !strings.Contains(o.Stdout, solvable):
		result = module.Result{"changed": false, "rc": 0}
	case installer.Ran(o, err) && strings.HasSuffix(o.Stdout, rebootNeeded+"\n"):
		result["rc"], result["stdout"] = 102, strings.TrimSuffix(o.Stdout, rebootNeeded+"\n")
	case installer.Ran(o, err):
		result["rc"] = 0
	}
	result["name"], result["state"], result["update_cache"] = r.Names, state, r.Refresh
	return result, err
}

const (
	solvable      = "<solvable " // a package in a transaction
	rebootNeeded  = "hrun: zypper asks for a reboot"
	transactional = "transactional\n" // the probe's output if the system is read-only
)

var (
	zypperProblem = lazyregexp.New(`(?s)<(?:message type="error"|problem>\s*<description)>([^<]+)`)
	zypperSpec    = lazyregexp.New(`(?s)^([-~+]?)(.*?)((?:[<>]=?|=)[0-9.-]*)?$`)
)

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
	if r.Verb != distUpgrade {
		words = append(words, "--type", "package")
	}
	if r.State == absent {
		return words
	}
	if words = append(words, "--auto-agree-with-licenses"); !r.Recommends {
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
then printf ` + sh.Word(transactional) + `; exit; fi
installed=$(rpm --nodigest --nosignature -qa --qf ' %{NAME} ') || exit
has() { case $installed in *" $1 "*) ;; *) false ;; esac; }
provided() { rpm --nodigest --nosignature -q --whatprovides -- "$1" >/dev/null 2>&1; }
doubt=` + module.If(r.Refresh, oldLists) + `
settled() {
	! ` + sh.Group(pkglists.OldZypper(time.Hour)) + ` || { doubt=` + oldLists + `; return 1; }
	said=$(` + pkglists.AskZypper(` "$@"`, append(r.command(), "--dry-run")...) + ` 2>/dev/null) &&
	case $said in *'` + solvable + `'*) false ;; esac
}
`
	if r.Verb == distUpgrade || r.Verb == "update" {
		return script + module.If(!r.Refresh, "settled || ") + `report '*' "$doubt" ''`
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
		case r.State == absent:
			script += "! has " + name + " || " + sh.Cmd("report", spec, "installed", "not-installed")
		case removes && (m[3] == "" || r.State == latest):
			script += "! has " + name + " || " + sh.Cmd("report", spec, "installed", "not-installed", "-"+spec)
		case removes: // Ansible does not look such a name up, and so takes it to be absent
		case !plainName().MatchString(m[2]):
			script += open
		default:
			installed := cmp.Or(module.If(m[3] == "" && r.State != latest, ":"), open)
			script += "if has " + name + "; then " + installed + "; elif provided " + name + "; then " + open +
				"; else " + sh.Cmd("report", spec, "not-installed", "installed", "+"+spec) + "; fi"
		}
		script += "\n"
	}
	return script + "[ $# = 0 ] || " + module.If(!r.Refresh, `settled -- "$@" || `) + `for name; do report "${name#+}" "$doubt" '' "$name"; done`
}

// Plan runs zypper again if it has upgraded itself first, which the status 103 says.
func (r zypperRequest) Plan(got string) (tasks.Change, error) {
	if got == transactional {
		return tasks.Change{}, nil
	}
	return plan(got, "zypper", r.Refresh, func(arguments []string) sh.Script {
		const run = "zypper --non-interactive --xmlout --quiet"
		script := login.Directory + "export ZYPP_LOCK_TIMEOUT=300\n" + module.If(r.Refresh, run+" refresh || exit\n")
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
echo '` + rebootNeeded + `'`
	})
}
