package selinux

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Label persistently sets the SELinux type of a file or directory tree. It adds
// a file context rule, and runs restorecon(8) if the path exists.
//
// Files in the tree may still have another type, if another rule matches them
// or the policy lists their type as customizable. Plan returns an error if that
// applies to Path itself.
//
// It needs semanage(8) and restorecon(8), which scans every file on each run.
type Label struct {
	// Path may contain symbolic links created by root or the user that hrun
	// runs as; the rule applies to the resolved path. It must not contain white
	// space or *?[]{}\.
	Path string
	Type string // e.g. httpd_sys_content_t; not an alias, which semanage replaces by the type

	// Absent removes the rule and relabels the files by the remaining rules.
	// Type must be empty.
	Absent bool
}

var (
	_ tasks.Task    = Label{}
	_ tasks.Sampler = Label{}
)

// Validate rejects invalid type names, and paths that restorecon would treat as
// patterns.
func (l Label) Validate() error {
	switch {
	case strings.ContainsAny(l.Path, " \t\r\v\f*?[]{}\\"):
		return fmt.Errorf("path %q has white space or is a pattern", l.Path)
	case l.Absent && l.Type != "":
		return errors.New("an absent label cannot have a Type")
	case !l.Absent && !typeForm().MatchString(l.Type):
		return fmt.Errorf("%q is not a valid type name", l.Type)
	}
	return file.CheckPath(l.Path)
}

// String returns "SELinux label PATH".
func (l Label) String() string { return "SELinux label " + l.Path }

// Probe prints "rule" with the rule's regular expression, and any "local
// CONTEXT" and "policy CONTEXT" for it. If the path exists, it adds "at" with
// the resolved path, "context" with its label, and the first lines of a
// restorecon dry run.
//
// The policy may map one directory to another, such as /var/run to /run; the
// rule must use the latter.
func (l Label) Probe() sh.Script {
	return start + safelink.Check(l.Path) + `cd "/etc/selinux/$type/contexts/files" || exit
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
var relabelling = lazyregexp.New(`^relabel (.*) from (<no context>|\S+) to (\S+)$`)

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
			m := relabelling().FindStringSubmatch(line.rest)
			if m == nil { // the name of the file has a newline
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
		c.Add(tasks.Step{Op: l.ruleOp(local), Field: "rule", Was: orNone(local), Want: orNone(l.Type), Do: sh.Lines(l.setRule(rule, found["local"]+found["policy"] != ""), relabel)})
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

// Sample simulates a host without the path.
func (l Label) Sample() (before, after string) {
	before = "enabled\nrule " + regexp.QuoteMeta(l.Path) + "(/.*)?\n"
	if l.Absent {
		return before, before
	}
	return before, before + "local system_u:object_r:" + l.Type + ":s0\n"
}

// ruleOp returns what becomes of the host's own rule, whose type is local, or "" if
// there is none.
func (l Label) ruleOp(local string) tasks.Op {
	switch {
	case local == "":
		return tasks.Create
	case l.Type == "":
		return tasks.Remove
	}
	return tasks.Update
}
