package system

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/kernelstate"
	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func modprobe(c *module.Call) (module.Result, error) {
	c.Require("name")
	name, params, state := c.String("name"), c.String("params"), c.Choice("state", "present", "absent")
	loaded, err := kernelstate.Load(name, params, state == "absent")
	if err != nil {
		c.Invalid("%w", err)
	}
	all := []tasks.Task{loaded}
	if persistent := c.Choice("persistent", "disabled", "present", "absent"); persistent != "disabled" {
		all = append(all, atBoot{Name: name, Params: strings.Fields(params), Absent: persistent == "absent"})
	}
	_, err = c.Do(all...)
	return module.Result{"name": name, "params": params, "state": state}, err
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
			atomicwrite.File{Word: `"$p"`, Fill: fill}.Script(),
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
