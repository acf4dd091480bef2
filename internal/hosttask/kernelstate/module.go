package kernelstate

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var moduleName = lazyregexp.New(`^\w[\w:-]*$`)

// Loaded is the task that loads or unloads a kernel module. It does not compare the
// parameters of one that is loaded.
type Loaded = loaded

type loaded struct {
	Name   string
	Params []string
	Absent bool
}

func (l loaded) String() string { return "module " + l.Name }

// look prints "loaded" and succeeds if /proc/modules lists the module.
func (l loaded) look() sh.Script {
	return `case $loaded_modules in *"
"` + sh.Word(strings.ReplaceAll(l.Name, "-", "_")+" ") + `*) echo loaded ;; *) false ;; esac`
}

const listModules sh.Script = `loaded_modules="
$(cat /proc/modules 2>/dev/null)" || :`

// Probe asks modprobe(8) about aliases and built-in modules: it has nothing to do for them.
// Nor has it for the alias of a blacklisted module, but then it names no file either. What an
// install command of modprobe.d(5) does cannot be known, unless it is true(1).
func (l loaded) Probe() sh.Script {
	return listModules + "\n" + l.look() + ` && exit
command -v modprobe >/dev/null || { echo nomodprobe; exit; }
todo=$(` + sh.Cmd("modprobe", "-n", "-v", l.Name) + ` 2>/dev/null) || { echo missing; exit; }
case ${todo##*"
"} in
'') if [ -n "$(` + sh.Cmd("modprobe", "--show-depends", l.Name) + ` 2>/dev/null || echo unsupported)" ]; then echo loaded; else echo disabled; fi ;;
builtin*) echo loaded ;;
install*)
	case $(printf '%s\n' "${todo##*install }" | tr -d ' ') in true | /bin/true | /usr/bin/true) echo disabled ;; *) echo replaced ;; esac ;;
*) echo unloaded ;;
esac`
}

func (l loaded) Question() tasks.Question {
	return tasks.Question{Probe: l.Probe(), Query: listModules, Answer: l.look()}
}

func (l loaded) Plan(got string) (c tasks.Change, err error) {
	switch now := strings.TrimSpace(got); {
	case l.Absent && now == "loaded":
		c.Differ("module", now, "not loaded", login.Start+sh.Cmd("modprobe", "-r", l.Name))
	case l.Absent || now == "loaded":
	case now == "disabled":
		c.Warning = "modprobe.d disables the module " + l.Name + ", so it is not loaded"
	case now == "nomodprobe":
		err = fmt.Errorf("the host has no modprobe(8) to load %s: install kmod", l.Name)
	case now == "missing":
		err = fmt.Errorf("the running kernel has no module %s", l.Name)
	default:
		c.Differ("module", "not loaded", "loaded", login.Start+sh.Cmd("modprobe", append([]string{l.Name}, l.Params...)...))
		c.Always = now == "replaced"
	}
	return c, err
}

func (l loaded) Sample() (before, after string) {
	if l.Absent {
		return "unloaded\n", "unloaded\n"
	}
	return "unloaded\n", "loaded\n"
}

// Load returns the task for a module with parameters as on a command line.
func Load(name, params string, absent bool) (Loaded, error) {
	words, err := shellwords.Split(params, false)
	if err != nil || !moduleName().MatchString(name) {
		err = fmt.Errorf("%q with the parameters %q is not a valid kernel module", name, params)
	}
	return loaded{Name: name, Params: words, Absent: absent}, err
}
