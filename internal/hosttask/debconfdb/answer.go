// Package debconfdb has the task that answers a question of debconf.
package debconfdb

import (
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Answer is the task that answers a question of debconf. Unlike debconf.Answers, it accepts
// a value that nobody has confirmed, and reports the package's other answers.
type Answer = answer

type answer struct {
	Package, Question, Type, Value string // without a question, it only reads
	Unseen                         bool
	Unordered                      bool // the choices in Value may be stored in any order
}

const (
	database = "/var/cache/debconf/"
	digest   = "sha256:"

	// question keeps apart the answers, which share files.
	question effect.Kind = "debconf question"
)

func (a answer) String() string { return strings.TrimSpace("debconf " + a.Package + " " + a.Question) }

// Probe prints "QUESTION|SEEN|VALUE" for the package's questions, with digests for passwords.
// A question without a value has its template's default.
func (a answer) Probe() sh.Script {
	return "cd " + database + ` || exit
answers() {
	` + sh.Cmd("env", "owner="+a.Package, "awk", `BEGIN { RS = ""; FS = "\n" }
{ split("", f); for (i = 1; i <= NF; i++) if (at = index($i, ":")) f[substr($i, 1, at - 1)] = substr($i, at + 2) }
FILENAME != "templates.dat" && index(", " f["Owners"] ",", ", " ENVIRON["owner"] ",") {
	start = f["Name"] "|" (f["Flags"] ~ /seen/ ? "true" : "false") "|"
	if ("Value" in f) print start f["Value"]; else { unset[start] = f["Template"]; open++ }
}
FILENAME == "templates.dat" { if (!open) exit; defaults[f["Name"]] = f["Default"] }
END { for (start in unset) print start defaults[unset[start]] }`) + ` "$1" templates.dat
}
open=$(answers config.dat) || exit
printf '%s\n' "$open" | sort
[ -r passwords.dat ] && [ -s passwords.dat ] || exit 0
answers passwords.dat | sort | while IFS= read -r line; do
	value=${line#*|*|}
	sum=$(printf %s "$value" | sha256sum)
	printf '%s\n' "${line%"$value"}` + digest + `${sum%% *}"
done`
}

func (a answer) Sample() (before, after string) {
	switch a.Type {
	case "":
		return "", ""
	case "seen":
		return "", a.Question + "|" + a.Value + "|\n"
	}
	return "", a.Question + "|true|" + a.Value + "\n"
}

type stored struct{ seen, value string }

func parseAnswers(got string) map[string]stored {
	all := map[string]stored{}
	for line := range strings.Lines(got) {
		if f := strings.SplitN(strings.TrimSuffix(line, "\n"), "|", 3); len(f) == 3 {
			all[f[0]] = stored{f[1], f[2]}
		}
	}
	return all
}

func (a answer) Plan(got string) (c tasks.Change, err error) {
	if a.Question == "" {
		return tasks.Change{Tentative: "a planned change may alter the answers"}, nil
	}
	is, known := parseAnswers(got)[a.Question]
	choices := func(list string) []string { return slices.Sorted(strings.SplitSeq(list, ", ")) }
	if a.Type == "seen" {
		is.value = is.seen
	}
	if known && (is.value == a.Value || is.value == fmt.Sprintf("%s%x", digest, sha256.Sum256([]byte(a.Value))) ||
		a.Unordered && slices.Equal(choices(is.value), choices(a.Value))) {
		return c, nil
	}
	was, want := fmt.Sprintf("%q", is.value), fmt.Sprintf("%q", a.Value)
	if a.Type == "password" || strings.HasPrefix(is.value, digest) {
		was, want = "(another secret)", sh.Masked
	}
	if !known {
		was = "absent"
	}
	set := sh.Script("debconf-set-selections")
	if a.Unseen {
		set += " -u"
	}
	c.Differ("answer", was, want, sh.Lines(
		sh.Group(installer.Await([]string{database + "config.dat", database + "passwords.dat", database + "templates.dat"}, "", 0)),
		sh.Feed([]byte(strings.Join([]string{a.Package, a.Question, a.Type, a.Value}, " ")+"\n"), set),
	))
	return c, nil
}

func (a answer) Effects(string) effect.Effects {
	own := []effect.Resource{{Kind: question, Name: a.Question}}
	if a.Question == "" {
		return effect.Effects{Reads: own}
	}
	files := effect.Tree.Of(path.Clean(database))
	return effect.Effects{Reads: append(effect.Package.Of(a.Package), own...), Alters: append(files, own...)}
}

// Normal returns the answer with its value as debconf stores it, and whether each part fits in a line of its input.
func (a answer) Normal() (_ Answer, fits bool) {
	a.Value = strings.TrimSpace(a.Value)
	if a.Type == "boolean" || a.Type == "seen" {
		a.Value = strings.ToLower(a.Value)
	}
	return a, !strings.Contains(a.Value, "\n") && !strings.ContainsAny(a.Package+a.Question, " \t\n|")
}

// Values returns the answers in the output of the probe by their questions, without passwords.
func Values(got string) map[string]any {
	all := map[string]any{}
	for question, is := range parseAnswers(got) {
		all[question] = is.value
		if strings.HasPrefix(is.value, digest) {
			all[question] = "(password omitted)"
		}
	}
	return all
}
