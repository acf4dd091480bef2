package user

import (
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// input returns what follows the "done" of a loop that reads the file passwd or group.
type input func(file string) sh.Script

// whole reads the files themselves.
func whole(etc string) input {
	return func(file string) sh.Script { return "<" + sh.Word(below(etc, file)) + " || exit" }
}

// excerpt reads the lines that the query has selected.
func excerpt(file string) sh.Script {
	return "<<LINES || return\n$" + sh.Script(file) + "_lines\nLINES"
}

// Question implements [tasks.Questioner]: passwd and group are read once for all
// users and groups.
func (u User) Question() tasks.Question {
	if u.Validate() != nil {
		return tasks.Question{}
	}
	return question(u.etc, u.look, u.UID, append([]string{u.Name, u.Group}, u.Groups.Names...))
}

// Question implements [tasks.Questioner]. A group that must be absent has none.
func (g Group) Question() tasks.Question {
	if g.Validate() != nil || g.Absent {
		return tasks.Question{}
	}
	return question(g.etc, g.look, g.GID, []string{g.Name})
}

// question runs a probe on only the lines that mention the id or one of the names.
func question(etc string, look func(input) sh.Script, id int64, names []string) tasks.Question {
	return tasks.Question{
		Probe:   look(whole(etc)),
		Subject: strings.Join(names, " ") + " " + strconv.FormatInt(id, 10),
		Query:   hosttask.Collect(sh.Cmd("awk", "-F:", selectLines, below(etc, "passwd"), below(etc, "group"))+` "$@"`, "passwd", "group"),
		Answer: `eval "passwd_lines=\${passwd$1%?} group_lines=\${group$1%?}"
[ -n "$passwd_lines" ] && [ -n "$group_lines" ] || return
` + look(excerpt),
	}
}

// selectLines is an awk program that prints "passwdN:LINE" or "groupN:LINE" if the
// name, the id or a member in the line is a word of subject N, or if the line is the
// primary group of such a user. Every subject gets the first lines, because a
// here-document cannot be empty. A malformed line fails the query.
const selectLines = `function mark(word,   n, list) { for (n = split(wants[word], list, " "); n > 0; n--) hit[list[n]] = 1 }
BEGIN {
	for (i = 3; i < ARGC; i++) {
		for (n = split(ARGV[i] " :first", words, " "); n > 0; n--) wants[words[n]] = wants[words[n]] " " (i - 2)
		ARGV[i] = ""
	}
}
{
	users = (FILENAME == ARGV[1])
	if (NF != (users ? 7 : 4) || $1 !~ /^[^ ]+$/ || $3 !~ /^[0-9]+$/) exit 1
	split("", hit)
	if (FNR == 1) mark(":first")
	mark($1); mark($3)
	if (users) wants[":" $4] = wants[":" $4] wants[$1]
	else { mark(":" $3); for (n = split($4, words, ","); n > 0; n--) mark(words[n]) }
	for (i in hit) printf "%s%s:%s\n", (users ? "passwd" : "group"), i, $0
}`
