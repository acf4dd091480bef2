package system

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/textfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/internal/shellwords"
	"github.com/hrun-dev/hrun/internal/stage"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var moduleName = lazyregexp.New(`^\w[\w:-]*$`)

func modprobe(c *module.Call) (module.Result, error) {
	c.Require("name")
	name, params, state := c.String("name"), c.String("params"), c.Choice("state", "present", "absent")
	words, err := shellwords.Split(params, false)
	if err != nil || !moduleName().MatchString(name) {
		c.Invalid("%q with the parameters %q is not a valid kernel module", name, params)
	}
	all := []tasks.Task{loaded{Name: name, Params: words, Absent: state == "absent"}}
	if persistent := c.Choice("persistent", "disabled", "present", "absent"); persistent != "disabled" {
		all = append(all, atBoot{Name: name, Params: strings.Fields(params), Absent: persistent == "absent"})
	}
	_, err = c.Do(all...)
	return module.Result{"name": name, "params": params, "state": state}, err
}

// loaded is the task that loads or unloads a kernel module. It does not compare the
// parameters of one that is loaded.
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
// What an install command of modprobe.d(5) does cannot be known.
func (l loaded) Probe() sh.Script {
	return listModules + "\n" + l.look() + ` && exit
command -v modprobe >/dev/null || { echo nomodprobe; exit; }
todo=$(` + sh.Cmd("modprobe", "-n", "-v", l.Name) + ` 2>/dev/null) || { echo missing; exit; }
case ${todo##*"
"} in '' | builtin*) echo loaded ;; install*) echo replaced ;; *) echo unloaded ;; esac`
}

func (l loaded) Question() tasks.Question {
	return tasks.Question{Probe: l.Probe(), Query: listModules, Answer: l.look()}
}

func (l loaded) Plan(got string) (c tasks.Change, err error) {
	switch now := strings.TrimSpace(got); {
	case l.Absent && now == "loaded":
		c.Differ("module", now, "not loaded", login.Start+sh.Cmd("modprobe", "-r", l.Name))
	case l.Absent || now == "loaded":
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

// atBoot is the task that lists a module in modules-load.d(5) and its parameters in
// modprobe.d(5). Lines in any file count, and are commented out rather than removed.
type atBoot struct {
	Name   string
	Params []string
	Absent bool

	root string // empty means /
}

func (b atBoot) String() string { return "module " + b.Name + " at boot" }

// patterns match the line that loads the module, and those with its options.
func (b atBoot) patterns() (load, options string) {
	return "^ *" + b.Name + " *(#.*)?$", "^options +" + b.Name + " "
}

func (b atBoot) directories() (load, options string) {
	return b.root + "/etc/modules-load.d/", b.root + "/etc/modprobe.d/"
}

// Probe prints "FILE:LINE" for each line about the module.
func (b atBoot) Probe() sh.Script {
	load, options := b.patterns()
	first, second := b.directories()
	return `set -- /dev/null
for dir in ` + sh.Word(first) + " " + sh.Word(second) + `; do
	[ -d "$dir" ] || continue
	[ -r "$dir" ] && [ -x "$dir" ] || { echo "cannot read $dir: permission denied" >&2; exit 1; }
	for file in "$dir"*; do [ ! -f "$file" ] || set -- "$@" "$file"; done
done
` + sh.Cmd("grep", "-HE", "-e", load, "-e", options) + ` "$@" || [ $? = 1 ]`
}

func (b atBoot) Plan(got string) (c tasks.Change, err error) {
	loadDirectory, optionsDirectory := b.directories()
	loadPattern, optionsPattern := b.patterns()
	var loaders, setters, params, lines []string
	for _, line := range textfile.Lines(got) {
		file, text, _ := strings.Cut(line, ":")
		text, _, _ = strings.Cut(text, "#")
		if f := strings.Fields(text); len(f) == 1 && strings.HasPrefix(file, loadDirectory) {
			loaders = append(loaders, file)
		} else if len(f) > 1 && strings.HasPrefix(file, optionsDirectory) {
			setters, params = append(setters, file), append(params, f[2:]...)
		}
	}
	disable := func(pattern string, files []string) sh.Script {
		if files == nil {
			return ""
		}
		// sed would replace a link, such as Debian's to /etc/modules, with a copy.
		var edits []sh.Script
		for _, file := range slices.Compact(files) {
			edits = append(edits, "p=$("+sh.Cmd("readlink", "-f", file)+")", sh.Cmd("sed", "-i", "-E", "/"+pattern+"/s/^/#/")+` "$p"`)
		}
		return sh.Lines(edits...)
	}
	// The module's own file may hold other lines, which stay.
	write := func(directory, pattern string, lines []string) sh.Script {
		fill := `{ [ ! -e "$p" ] || ` + sh.Cmd("sed", "-E", "/^#?"+pattern[1:]+"/d") + ` "$p" | awk 1; ` +
			sh.Cmd("printf", append([]string{`%s\n`}, lines...)...) + `; } >"./$n"`
		return sh.Lines(
			sh.Cmd("mkdir", "-p", directory), "p=$("+sh.Cmd("readlink", "-f", directory+b.Name+".conf")+")",
			stage.File{Word: `"$p"`, Fill: fill}.Script(),
		)
	}
	var want []string
	switch {
	case b.Absent && loaders != nil:
		c.Differ("loaded at boot", "yes", "no", disable(loadPattern, loaders))
	case !b.Absent && loaders == nil:
		c.Differ("loaded at boot", "no", "yes", write(loadDirectory, loadPattern, []string{b.Name}))
	}
	do := disable(optionsPattern, setters)
	if !b.Absent && len(b.Params) > 0 {
		for _, param := range b.Params {
			want, lines = append(want, param), append(lines, "options "+b.Name+" "+param)
		}
		do = sh.Lines(do, sh.Subshell(write(optionsDirectory, optionsPattern, lines)))
	}
	set := func(s []string) string { return strings.Join(slices.Compact(slices.Sorted(slices.Values(s))), " ") }
	c.Differ("parameters at boot", set(params), set(want), do)
	return c, nil
}

func (b atBoot) Sample() (before, after string) {
	if b.Absent {
		return "", ""
	}
	load, options := b.directories()
	return "", load + "x.conf:" + b.Name + "\n" + options + "x.conf:options " + b.Name + " " + strings.Join(b.Params, " ") + "\n"
}
