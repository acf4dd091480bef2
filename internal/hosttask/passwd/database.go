package passwd

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// query reads the account files once for all subjects, which are "USER:UID:GROUP:GROUP...".
// For subject N, it leaves the lines to print in $accountN and the shadow(5) entry in $shadowN.
func query() sh.Script {
	return "unknown_groups=:\n" + hosttask.Collect(selectLines, "account", "shadow")
}

// selectLines leaves out the other members of a group, so that adding one does not change the output.
const selectLines sh.Script = `awk 'function tell(word, line,   n, list) {
	for (n = split(wants[word], list, " "); n > 0; n--) print list[n] ":" line
}
BEGIN {
	for (i = 1; i < ARGC; i++) {
		for (n = split(ARGV[i], f, ":"); n > 0; n--) {
			word = (n == 1 ? "user:" : n == 2 ? "uid:" : "group:") f[n]
			if (f[n] != "") wants[word] = wants[word] " account" i
		}
		if (f[1] != "") wants["shadow:" f[1]] = wants["shadow:" f[1]] " shadow" i
	}
	while ((status = (getline line <"/etc/passwd")) > 0) if (split(line, f, ":") >= 6) {
		tell("user:" f[1], "user " f[1] ":x:" f[3] ":" f[4] ":" f[5] ":" f[6] ":" f[7])
		tell("uid:" f[3], "owner " f[1])
	}
	if (status < 0) exit 1
	while ((status = (getline line <"/etc/group")) > 0) if (split(line, f, ":") >= 3) {
		tell("group:" f[1], "group " f[1] ":" f[3] ":")
		tell("group:" f[3], "group " f[1] ":" f[3] ":")
		for (m = split(f[4], members, ","); m > 0; m--) tell("user:" members[m], "member " f[1])
	}
	if (status < 0) exit 1
	while ((getline line <"/etc/shadow") > 0) if (split(line, f, ":")) tell("shadow:" f[1], line)
}' "$@"`

// lookup says which entries a task needs.
type lookup struct {
	user, uid string
	groups    []string // names or numbers
	also      string   // another group, which matters only if it is local
	local     bool     // do not ask the other sources of nsswitch.conf(5)
}

// question returns the question that prints the entries and then runs more, which finds the
// user's passwd(5) entry in $entry and the shadow(5) entry in $shadow.
func (l lookup) question(more sh.Script) tasks.Question {
	q := tasks.Question{Query: query(), Subject: strings.Join(append([]string{l.user, l.uid, l.also}, l.groups...), ":")}
	q.Answer = `eval "found=\$account$1 shadow=\$shadow$1"
set -f; IFS='
'
printf %s "$found"
entry= found=$IFS$found
for line in $found; do case $line in 'user '*) entry=${entry:-${line#user }} ;; esac; done
if command -v useradd >/dev/null; then echo tools; fi
`
	if !l.local {
		q.Answer += l.elsewhere()
	}
	q.Answer += more + ":"
	q.Probe = "accounts() {\n" + q.Query + "\n}\nanswer() {\n" + q.Answer + "\n}\n" + sh.Cmd("accounts", q.Subject) + " && answer 1"
	return q
}

// elsewhere asks for what the files do not have. The answers to one query ask only once for a group
// that is nowhere.
func (l lookup) elsewhere() (s sh.Script) {
	if l.user != "" {
		s = `if [ -z "$entry" ] && entry=$(` + sh.Cmd("getent", "passwd", l.user) + ` 2>/dev/null); then printf 'user %s:x:%s\n' "${entry%%:*}" "${entry#*:*:}"; fi` + "\n"
	}
	for _, g := range l.groups {
		s += `case $found in *"${IFS}group "` + sh.Word(g+":") + `* | *` + sh.Word(":"+g+":") + `"$IFS"*) ;; *)
if case $unknown_groups in *` + sh.Word(":"+g+":") + `*) ;; *) false ;; esac; then :
elif line=$(` + sh.Cmd("getent", "group", g) + ` 2>/dev/null); then
	rest=${line#*:*:}
	printf 'group %s:%s:\n' ` + sh.Word(g) + ` "${rest%%:*}"
	case ,${rest#*:}, in *` + sh.Word(","+l.user+",") + `*) printf 'member %s\n' ` + sh.Word(g) + ` ;; esac
else unknown_groups=${unknown_groups}` + sh.Word(g+":") + `
fi ;;
esac
`
	}
	return s
}

// state is the output of a probe.
type state struct {
	exists                         bool
	uid, gid, comment, home, shell string
	owners                         []string // of the UID
	groups                         []entry  // those that were asked for and exist
	member                         []string
	tools                          bool
	more                           map[string]string // the other lines, by their first word
}

type entry struct{ name, gid string }

func parse(got string) (s state, err error) {
	s.more = map[string]string{}
	for line := range strings.Lines(got) {
		word, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		switch f := strings.Split(rest, ":"); {
		case word == "user" && len(f) == 7:
			if !s.exists {
				s.exists, s.uid, s.gid, s.comment, s.home, s.shell = true, f[2], f[3], f[4], f[5], f[6]
			}
		case word == "group" && len(f) == 3:
			s.groups = append(s.groups, entry{f[0], f[1]})
		case word == "user" || word == "group":
			return s, fmt.Errorf("the probe printed %q, want an entry", line)
		case word == "owner":
			s.owners = append(s.owners, rest)
		case word == "member":
			s.member = append(s.member, rest)
		case word == "tools":
			s.tools = true
		default:
			s.more[word] = rest
		}
	}
	return s, nil
}

func (s state) has(word string) bool {
	_, ok := s.more[word]
	return ok
}

// group finds a group by its name or number.
func (s state) group(key string) (entry, bool) {
	for _, g := range s.groups {
		if g.name == key || g.gid == key {
			return g, true
		}
	}
	return entry{}, false
}

// MissingGroup is the error for a group that does not exist.
type MissingGroup string

func (g MissingGroup) Error() string { return "Group " + string(g) + " does not exist" }
