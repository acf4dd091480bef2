package prune

import (
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/effect/accessfile"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// other is a leftover that is not a path.
type other struct {
	effect.Resource
	lapse
	access []string // that a user still has, in words
}

// questions are scripts for one round trip, each with the reader of its output.
type questions struct {
	scripts []sh.Script
	readers []func(output string)
}

func (q *questions) add(script sh.Script, read func(output string)) {
	q.scripts = append(q.scripts, script)
	q.readers = append(q.readers, read)
}

func (q *questions) ask(probe Probe) error {
	if len(q.scripts) == 0 {
		return nil
	}
	outputs, err := probe(q.scripts...)
	if err != nil {
		return err
	}
	for i, read := range q.readers {
		read(outputs[i])
	}
	return nil
}

// inspect asks the host about the candidates and the other lapsed resources, and returns those that are still there.
func (s *search) inspect(paths []*candidate, probe Probe) (_ []*candidate, others []other, _ error) {
	var q questions
	var unreadable error
	children := map[string][]string{}
	for _, c := range paths {
		c.removal = Removal{Path: c.Path, Left: c.Left, After: children[c.Path]}
		dir := path.Dir(c.Path)
		children[dir] = append(children[dir], path.Base(c.Path))
		q.add(c.removal.Probe(), func(output string) {
			now, err := parseSighting(output)
			c.now = now
			if err != nil {
				unreadable = err
			}
		})
		s.askAboutUnit(&q, c)
		s.askAboutSSHD(&q, c)
	}
	for some := range slices.Chunk(paths, maxArguments) {
		askAboutPackages(&q, some)
		s.askAboutReferences(&q, some)
	}
	for _, r := range slices.DeleteFunc(s.sortedLapsed(), isPath) {
		q.add(presence(r), func(output string) {
			lines := strings.Split(strings.TrimSpace(output), "\n")
			o := other{Resource: r, lapse: s.lapsed[r], access: lines[1:]}
			isHarmless := r.Kind == effect.User && !o.changed && len(o.access) == 0
			if lines[0] == "present" && !isHarmless {
				others = append(others, o)
			}
		})
	}
	err := q.ask(probe)
	paths = slices.DeleteFunc(paths, func(c *candidate) bool { return !c.now.Exists() })
	return paths, others, errors.Join(err, unreadable)
}

// maxArguments is how many paths one command gets.
const maxArguments = 2000

// askAboutUnit finds out whether a path is the file of a unit that is in use.
func (s *search) askAboutUnit(q *questions, c *candidate) {
	dir, name := path.Split(c.Path)
	isUnitFile := strings.HasSuffix(dir, "/systemd/system/") || strings.HasSuffix(dir, "/init.d/")
	if !isUnitFile || !isFileOrLink(c.Left) {
		return
	}
	units := []string{name}
	if stem, isService := strings.CutSuffix(name, ".service"); isService {
		units = []string{stem, stem + ".timer", stem + ".socket", stem + ".path"}
	}
	for _, unit := range units {
		r := effect.Resource{Kind: effect.Unit, Name: unit}
		if s.planned[r] { // the run may stop it, and asks again
			continue
		}
		q.add(presence(r), func(output string) {
			if output != "" {
				c.unit = unit
			}
		})
	}
}

// askAboutSSHD finds out whether the login test could restart sshd after the removal of one of its files.
func (s *search) askAboutSSHD(q *questions, c *candidate) {
	if !s.OverSSH || accessfile.ServiceOf(c.Path) != accessfile.SSHD {
		return
	}
	script := "PATH=$PATH:" + runas.SystemPath + "\n" + accessfile.InspectSSHD +
		`if [ "$(id -u)" = 0 ] && command -v setsid >/dev/null && sshd_may_restart && ` + sh.Cmd("sshd_loads", c.Path) + "; then echo yes; fi"
	q.add(script, func(output string) { c.isTested = output != "" })
}

// unitInUse succeeds for a unit that is enabled or running, or a template with such an instance. A static
// unit cannot be disabled.
const unitInUse = `{ state=$(systemctl --system is-enabled -- "$1") && [ "$state" != static ]; } ||
systemctl -q is-active -- "$1" || rc-service "$1" status ||
case $1 in *@ | *@.*) systemctl -q is-active -- "${1%@*}@*${1##*@}" ;; *) false ;; esac`

// printAccess prints how the user $1 can still get in, as far as the usual files tell.
const printAccess = `home=$({ getent passwd -- "$1" || grep -e "^$1:" /etc/passwd; } | cut -d: -f6)
if grep -q '^[^#]' "$home/.ssh/authorized_keys"; then echo an SSH key; fi
set -- -e "$1"
for group in $(id -Gn -- "$2"); do set -- "$@" -e "%$group"; done
if cat /etc/sudoers /etc/sudoers.d/* | sed 's/^[[:space:]]*//; s/[[:space:]].*//' | grep -Fx "$@" >/dev/null; then echo a sudo rule; fi`

// presence returns a script that prints "present" for an account, an installed package, or a unit in use.
func presence(r effect.Resource) sh.Script {
	var test, more sh.Script = unitInUse, ""
	switch r.Kind {
	case effect.User:
		test = `[ "$(id -un -- "$1")" = "$1" ]`
		more = printAccess
	case effect.Group:
		test = `getent group -- "$1" || cut -d: -f1 /etc/group | grep -Fx -e "$1"`
	case effect.Package:
		test = `dpkg-query -W -f '${Status}\n' -- "$1" | grep ' installed$' || rpm -q -- "$1" || apk info -e -- "$1" || pacman -Q -- "$1"`
	}
	return "set -- " + sh.Word(r.Name) + "\nif { " + test + "; } >/dev/null; then\necho present\n" + more + "\nfi 2>/dev/null"
}
