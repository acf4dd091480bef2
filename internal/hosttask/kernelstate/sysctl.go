// Package kernelstate has the tasks that set the parameters of a kernel and load its modules.
package kernelstate

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// strictly also fails for the errors after which some versions of sysctl(8) exit with 0.
func strictly(command sh.Script) sh.Script {
	return `if said=$(` + command + ` 2>&1 >/dev/null); then
	case $said in *'Invalid argument'* | *'Read-only file system'*) ;; *) exit 0 ;; esac
fi
printf '%s\n' "$said" >&2; exit 1`
}

// setting edits a sysctl.conf(5) file.
type setting struct {
	Name, Value string
	Absent      bool
}

// Edit rewrites all settings as NAME=VALUE if this one differs. Of several with one name it
// keeps the place of the first and the value of the last, which is the one in effect.
func (s setting) Edit(old string) (string, error) {
	var lines []string
	place, current := map[string]int{}, ""
	for _, line := range textfile.Lines(old) {
		line = strings.TrimSpace(line)
		name, value, ok := strings.Cut(line, "=")
		if !ok || line[0] == '#' || line[0] == ';' {
			lines = append(lines, line)
			continue
		}
		name, value = strings.TrimSpace(name), strings.TrimSpace(value)
		if name == s.Name {
			current, value = "="+value, s.Value
		}
		if i, seen := place[name]; seen {
			lines[i] = name + "=" + value
		} else if name != s.Name || !s.Absent {
			place[name], lines = len(lines), append(lines, name+"="+value)
		}
	}
	switch {
	case s.Absent && current == "", !s.Absent && current == "="+s.Value:
		return old, nil
	case current == "":
		lines = append(lines, s.Name+"="+s.Value)
	}
	return textfile.Join(lines), nil
}

// valueIn returns the value that a sysctl.conf(5) file gives a name, or "".
func valueIn(text, name string) (value string) {
	for _, line := range textfile.Lines(text) {
		if key, v, ok := strings.Cut(line, "="); ok && strings.TrimSpace(key) == name {
			value = strings.TrimSpace(v)
		}
	}
	return value
}

// parameter is a task that sets a parameter of the running kernel.
type parameter struct {
	Name, Value string
	Set         sh.Script
	Optional    bool // the kernel need not have it
	Lenient     bool // the kernel need not take the value

	File string `definition:"-"` // whose reload may set it too
}

func (p parameter) String() string { return "sysctl " + p.Name }

func (p parameter) path() string {
	name := strings.TrimPrefix(p.Name, "-")
	if i := strings.IndexAny(name, "./"); i >= 0 && name[i] == '.' {
		name = strings.NewReplacer(".", "/", "/", ".").Replace(name)
	}
	return "/proc/sys/" + name
}

func (p parameter) Probe() sh.Script { return p.Question().Probe }

// Question reads all parameters with one grep(1): the read of some shells gets only a
// parameter's first byte.
func (p parameter) Question() tasks.Question {
	q := tasks.Question{Subject: p.path(), Query: `sysctl_lines=$(grep -s '' "$@" /dev/null); :`, Answer: "p=" + sh.Word(p.path()) + `
set -f; IFS='
'
[ -e "$p" ] || echo unknown
for line in $sysctl_lines; do case $line in "$p":*) printf 'is %s\n' "${line#"$p":}" ;; esac; done`}
	q.Probe = sh.Cmd("set", "--", q.Subject) + "\n" + q.Query + "\n" + q.Answer
	return q
}

var decimals = lazyregexp.New(`^((0|-?[1-9]\d*)( |$))+$`)

func (p parameter) Plan(got string) (c tasks.Change, err error) {
	if got == "unknown\n" {
		if p.Optional || strings.HasPrefix(p.Name, "-") || strings.ContainsAny(p.Name, "*?[") {
			return tasks.Change{Tentative: "the kernel has no parameter " + p.Name}, nil
		}
		return c, fmt.Errorf("the kernel has no parameter %s; load its module first, or set ignoreerrors", p.Name)
	}
	was := strings.Join(strings.Fields(strings.ReplaceAll("\n"+got, "\nis ", " ")), " ")
	want := strings.Join(strings.Fields(p.Value), " ")
	c.Add(tasks.Step{Op: tasks.Update, Field: "value", Was: was, Want: want, Do: p.Set})
	// Some parameters cannot be read, and the kernel spells some values in its own way.
	c.Always = !c.Empty() && (p.Lenient || got == "" || !decimals().MatchString(want) || len(strings.Fields(was)) != len(strings.Fields(want)))
	return c, nil
}

func (p parameter) Sample() (before, after string) { return "is \n", "is " + p.Value + "\n" }
