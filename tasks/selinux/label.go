package selinux

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/link"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Label wants a file, or a directory with all that is in it, to have a type, now and
// whenever the host is relabelled. It adds a rule for that to those of the policy, and
// has restorecon(8) apply the rules to what is there. What does not exist yet only
// gets its rule.
//
// Files in the directory can have another type all the same: one that another rule
// gives them, or one that restorecon leaves alone, as the policy lists it as
// customizable. If Path itself has one, that is an error of Plan.
//
// It needs semanage(8) and restorecon(8), which looks at every file in each run.
type Label struct {
	// Path may lead over symbolic links that root has made, or the user as whom hrun
	// works: the rule is for what they lead to. White space and *?[]{}\ cannot be in it.
	Path string
	Type string // e.g. httpd_sys_content_t; not an alias, which semanage replaces by the type

	// Absent wants the rule gone, and the files to be as the others say. Type must be
	// empty.
	Absent bool
}

var (
	_ tasks.Task    = Label{}
	_ tasks.Sampler = Label{}
)

// Validate reports a path that restorecon would take for a pattern, and what is not the
// name of a type.
func (l Label) Validate() error {
	switch {
	case strings.ContainsAny(l.Path, " \t\r\v\f*?[]{}\\"):
		return fmt.Errorf("path %q has white space or is a pattern", l.Path)
	case l.Absent && l.Type != "":
		return errors.New("an absent label cannot have a Type")
	case !l.Absent && !typeForm.MatchString(l.Type):
		return fmt.Errorf("%q is not a valid type name", l.Type)
	}
	return file.CheckPath(l.Path)
}

// String returns "SELinux label PATH".
func (l Label) String() string { return "SELinux label " + l.Path }

// Probe prints "rule" and the regular expression that the rule is for, and the contexts
// that there are for it: "local CONTEXT" and "policy CONTEXT". If the path exists, it
// prints "at" and where, "context" and the one that it has, and the first lines of what
// restorecon would do.
//
// The policy may treat a directory as another one, such as /var/run as /run: a rule has
// to be for the other one.
func (l Label) Probe() sh.Script {
	return start + link.Check(l.Path) + `cd "/etc/selinux/$type/contexts/files" || exit
at=$(readlink -f ` + sh.Word(l.Path) + `) || at=` + sh.Word(l.Path) + `
rule=$at
for f in file_contexts.subs file_contexts.subs_dist; do
	[ -e $f ] || continue
	other=$rule
	while read -r from to; do
		case $from in /*) case $rule in "$from"|"$from"/*) other=$to${rule#"$from"} ;; esac ;; esac
	done <$f || exit
	rule=$other
done
rule=$(printf '%s\n' "$rule" | sed 's/[.+()|^$]/\\&/g')'(/.*)?'
printf 'rule %s\n' "$rule"
look() {
	[ ! -e "$2" ] || grep -F -e "$rule" "$2" | while read -r expression context more; do
		[ "$expression" != "$rule" ] || [ -n "$more" ] || echo "$1 $context"
	done
}
look local file_contexts.local
look policy file_contexts
command -v semanage >/dev/null || echo missing semanage
[ -e "$at" ] || exit 0
printf 'at %s\n' "$at"
` + need("restorecon") + `
echo "context $(stat -c %C "$at" 2>/dev/null)"
would=$({ restorecon -R -n -v "$at" || echo failed; } | grep -e '^Would relabel ' -e '^failed$' | head -n 10)
case $would in
*failed) exit 1 ;;
?*) printf '%s\n' "$would" ;;
esac`
}

// relabelling is a line of what restorecon would do, without its first word.
var relabelling = regexp.MustCompile(`^relabel (.*) from (<no context>|\S+) to (\S+)$`)

// Plan compares the rule. Once it is there, it compares the labels with the rules.
func (l Label) Plan(got string) (c tasks.Change, err error) {
	if err := l.Validate(); err != nil {
		return c, err
	}
	lines, err := read(got)
	if err != nil {
		return c, err
	}
	found := map[string]string{}
	var was, want strings.Builder
	for _, line := range lines {
		switch line.word {
		case "rule", "local", "policy", "at", "context", "missing":
			found[line.word] = line.rest
		case "Would":
			m := relabelling.FindStringSubmatch(line.rest)
			if m == nil { // the name of the file has a line feed
				was.WriteString(line.rest + "\n")
				continue
			}
			was.WriteString(m[1] + " " + typeOf(m[2]) + "\n")
			want.WriteString(m[1] + " " + typeOf(m[3]) + "\n")
			if m[1] == found["at"] {
				found["context"] = m[3]
			}
		default:
			return c, unexpected(line)
		}
	}
	if found["missing"] != "" {
		err = missing(found["missing"])
	}
	var relabel sh.Script
	if found["at"] != "" {
		relabel = sh.Cmd("restorecon", "-R", found["at"])
	}
	rule, local := found["rule"], typeOf(found["local"])
	switch {
	case rule == "":
		return c, errors.New("the probe printed no rule")
	case local != l.Type:
		c.Differ("rule", orNone(local), orNone(l.Type), sh.Lines(l.setRule(rule, found["local"]+found["policy"] != ""), relabel))
		return c, err
	case relabel == "":
		return c, nil
	case found["missing"] == "restorecon":
		return c, err
	case !l.Absent && typeOf(found["context"]) != l.Type:
		return c, fmt.Errorf("%s has the type %s despite its rule: either a more specific rule matches this path, or restorecon(8) changes that type only with -F", found["at"], typeOf(found["context"]))
	}
	c.Differ("labels", was.String(), want.String(), relabel)
	return c, nil
}

// setRule returns the command that sets or removes the rule. Semanage has one option
// for new rules and another for those that exist.
func (l Label) setRule(rule string, known bool) sh.Script {
	switch {
	case l.Absent:
		return sh.Cmd("semanage", "fcontext", "-d", rule)
	case known:
		return sh.Cmd("semanage", "fcontext", "-m", "-t", l.Type, rule)
	}
	return sh.Cmd("semanage", "fcontext", "-a", "-t", l.Type, rule)
}

func orNone(name string) string {
	if name == "" {
		return "none"
	}
	return name
}

// Sample is of a host without the path.
func (l Label) Sample() (before, after string) {
	before = "enabled\nrule " + regexp.QuoteMeta(l.Path) + "(/.*)?\n"
	if l.Absent {
		return before, before
	}
	return before, before + "local system_u:object_r:" + l.Type + ":s0\n"
}
