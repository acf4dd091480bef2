// Package kernel manages Linux kernel modules: loading ([Module]), parameters
// ([Options]) and blacklisting ([Blacklist]). For kernel parameters, see
// package sysctl.
package kernel

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var nameForm = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9_-]*$`)

func checkName(name string) error {
	if len(name) > 55 || !nameForm().MatchString(name) { // MODULE_NAME_LEN
		return fmt.Errorf("%q is not a valid kernel module name", name)
	}
	return nil
}

// canonical returns the name as the kernel shows it: to modprobe(8) a dash is
// an underscore.
func canonical(name string) string { return strings.ReplaceAll(name, "-", "_") }

// What the probe of a module prints on its first line.
const (
	loaded    = "loaded"
	builtIn   = "built in"
	available = "available" // for this kernel, and not loaded
	unknown   = "unknown"   // followed by the kernel release
)

// look returns a script that prints a module's state.
func look(root, name string) sh.Script {
	return "n=" + sh.Word(canonical(name)) + ` r=$(uname -r) && cd ` + sh.Word(root+"/sys/module") + ` || exit
listed() {
	[ -f "$1" ] || return 0
	n=$n awk '{ sub(/:.*/, ""); sub(/.*\//, ""); sub(/\.ko.*/, ""); gsub(/-/, "_"); if ($0 == ENVIRON["n"]) { print; exit } }' "$1"
}
if [ -e "$n/initstate" ]; then echo ` + loaded + `
elif [ -d "$n" ]; then echo ` + builtIn + `
else
	m=` + sh.Word(root+"/lib/modules/") + `$r
	b=$(listed "$m/modules.builtin") && d=$(listed "$m/modules.dep") || exit
	if [ -n "$b" ]; then echo ` + builtIn + `; elif [ -n "$d" ]; then echo ` + available + `; else echo "` + unknown + ` $r"; fi
fi`
}

// MissingError reports that the running kernel has no such module.
type MissingError struct {
	Module  string
	Release string // kernel release, as printed by uname -r
}

func (e *MissingError) Error() string {
	return fmt.Sprintf("the module %s is not in /lib/modules/%s; reboot if the kernel was updated; in a container, load the module on the container's host", e.Module, e.Release)
}

// parse reads the first line, and returns what comes after it.
func parse(name, got string) (how, rest string, err error) {
	how, rest, _ = strings.Cut(got, "\n")
	word, release, _ := strings.Cut(how, " ")
	switch {
	case how == loaded, how == builtIn, how == available:
		return how, rest, nil
	case word == unknown && release != "":
		return unknown, rest, &MissingError{Module: name, Release: release}
	}
	return "", "", fmt.Errorf("probe of module %s printed %q", name, how)
}
