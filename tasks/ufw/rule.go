package ufw

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/ask"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Rule is a rule for IPv4 and IPv6, unless an address limits it to one of them. It replaces
// a rule for the same connections that has another action, comment or logging. Empty fields
// match anything.
type Rule struct {
	Action Action // empty means Allow

	Port     string // the destination: 22, "80,443" or 6000:6007; lists and ranges need Protocol
	Protocol string // such as tcp or udp
	App      string // a profile in /etc/ufw/applications.d, instead of Port and Protocol
	From, To string // addresses or networks
	FromPort string

	Outgoing bool // it is for connections that the host makes
	Routed   bool // it is for connections that the host forwards

	// The interfaces by which packets arrive and leave. Only a routed rule can have both.
	// Otherwise, Out implies Outgoing.
	In, Out string

	Log     bool // log new connections
	Comment string

	// Position is the number that a new rule gets in "ufw status numbered". 1 puts it first
	// among those of its IP version. 0, or a number past the end, appends it.
	Position int

	// Absent removes the rule only if its action and logging are the same, and warns if one
	// that differs only in those has the same effect. It does not look at wider rules.
	Absent bool
}

var (
	_ tasks.Task    = Rule{}
	_ tasks.Sampler = Rule{}
)

// Validate checks that the fields fit together. ufw checks their values when it is probed.
func (r Rule) Validate() error {
	switch {
	case !slices.Contains([]Action{"", Allow, Deny, Reject, Limit}, r.Action):
		return fmt.Errorf("%q is not an action; use allow, deny, reject or limit", r.Action)
	case r.App != "" && r.Port+r.Protocol != "":
		return errors.New("a rule for an application cannot have a port or a protocol")
	case !r.Routed && r.In != "" && (r.Outgoing || r.Out != ""):
		return errors.New("only a routed rule can be both incoming and outgoing")
	case r.Position < 0:
		return errors.New("a position cannot be negative")
	case strings.ContainsFunc(r.Comment, unicode.IsControl):
		return errors.New("a comment must be one line")
	}
	return nil
}

// words returns the rule in ufw's syntax, without "route" and the comment.
func (r Rule) words() []string {
	words := []string{string(cmp.Or(r.Action, Allow))}
	add := func(value string, before ...string) {
		if value != "" {
			words = append(append(words, before...), value)
		}
	}
	add(r.In, "in", "on")
	add(r.Out, "out", "on")
	if r.Outgoing && r.Out == "" && !r.Routed {
		words = append(words, "out")
	}
	if r.Log {
		words = append(words, "log")
	}
	add(cmp.Or(r.From, "any"), "from")
	add(r.FromPort, "port")
	add(cmp.Or(r.To, "any"), "to")
	add(r.Port, "port")
	add(r.Protocol, "proto")
	add(r.App, "app")
	return words
}

func (r Rule) String() string {
	if r.Routed {
		return "ufw route " + strings.Join(r.words(), " ")
	}
	return "ufw " + strings.Join(r.words(), " ")
}

// The files in which ufw keeps its rules, each with a comment that has all its fields.
const files = "/etc/ufw/user.rules /etc/ufw/user6.rules"

func (r Rule) command(options ...string) sh.Script {
	if r.Routed {
		options = append(options, "route")
	}
	command, words := sh.Cmd("ufw", options...), r.words()
	switch {
	case r.Absent:
		command += " delete"
	case r.Position == 1:
		command += " prepend"
	case r.Position > 1:
		n := sh.Script(strconv.Itoa(r.Position))
		command += ` $([ "$(cat ` + files + ` | grep -c '^### tuple')" -lt ` + n + " ] || echo insert " + n + ")"
	}
	if r.Comment != "" && !r.Absent {
		words = append(words, "comment", r.Comment)
	}
	return command + " " + sh.Cmd(words[0], words[1:]...)
}

// compare prints the rules that a dry run removes and adds. That prints the new file of each
// IP version that it touches, perhaps several times. Leaving out the other rules keeps the
// output the same when they change, so that many rules can be applied in one round trip.
const compare = `awk '
FILENAME ~ /rules$/ { if (sub(/^### tuple ### /, "")) old[FILENAME ~ /6/, ++olds[FILENAME ~ /6/]] = $0; next }
/^:ufw6?-user-input / { v = /^:ufw6/; touched[v] = 1; news[v] = 0 }
sub(/^### tuple ### /, "") { new[v, ++news[v]] = $0 }
END {
	for (v = 0; v < 2; v++) if (v in touched) {
		for (i = 1; i <= olds[v]; i++) had[old[v, i]] = 1
		for (i = 1; i <= news[v]; i++) { has[new[v, i]] = 1; if (!(new[v, i] in had)) print "+" new[v, i] }
		for (i = 1; i <= olds[v]; i++) if (!(old[v, i] in has)) print "-" old[v, i]
	}
}' ` + files + " -"

func (r Rule) dryRun() sh.Script {
	r.Position = 0 // with a position, ufw would skip a rule that differs
	return "new=$(" + r.command("--dry-run") + `) && printf '%s\n' "$new" | ` + compare
}

// Probe prints what a dry run of ufw changes. With Absent, it also prints the rules for the
// same connections, which are those that adding this one would replace.
func (r Rule) Probe() sh.Script {
	script := r.dryRun()
	if r.Absent {
		r.Absent = false
		script += " && " + sh.Group(r.dryRun()) + ` 2>/dev/null | sed -n 's/^-/=/p'`
	}
	return ask.Probe(script+" && "+tellUnfinished, "ufw")
}

// allows reports whether an action, or a rule that starts with one, lets connections through.
func allows(rule string) bool {
	rule = strings.TrimPrefix(rule, "route:")
	return strings.HasPrefix(rule, string(Allow)) || strings.HasPrefix(rule, string(Limit))
}

// Plan adds, replaces or deletes the rule.
func (r Rule) Plan(got string) (c tasks.Change, err error) {
	if err := r.Validate(); err != nil {
		return c, err
	}
	answer, err := ask.Answer(got, "ufw")
	if err != nil {
		return c, err
	}
	var removed, added, kept []string
	for line := range strings.SplitSeq(answer, "\n") {
		if tuple, ok := strings.CutPrefix(line, "-"); ok {
			removed = append(removed, describe(tuple))
		} else if tuple, ok := strings.CutPrefix(line, "+"); ok {
			added = append(added, describe(tuple))
		} else if tuple, ok := strings.CutPrefix(line, "="); ok && allows(tuple) == allows(r.words()[0]) {
			kept = append(kept, describe(tuple))
		}
	}
	if kept != nil && removed == nil {
		c.Warning = warning.UFWRuleKept.Labelf("ufw keeps the rule %q, since its action or logging differs; set Action and Log to remove it", kept[0])
	}
	if removed != nil {
		r.Position = 0 // it stays where it is
	}
	c.Differ("rule", cmp.Or(strings.Join(removed, "\n"), "absent"), cmp.Or(strings.Join(added, "\n"), "absent"), marked(isActive, r.command()))
	planReload(&c, answer)
	return c, nil
}

// describe words a tuple: action, protocol, port and address of the destination and of the
// source, optional applications, direction, and an optional comment.
func describe(tuple string) string {
	tuple, digits, _ := strings.Cut(tuple, " comment=")
	f := strings.Fields(tuple)
	if len(f) < 7 {
		return tuple
	}
	s := fmt.Sprintf("%s %s from %s port %s to %s port %s proto %s", f[0], f[len(f)-1], f[5], f[4], f[3], f[2], f[1])
	s = strings.NewReplacer(" port any", "", " proto any", "").Replace(s)
	if comment, err := hex.DecodeString(digits); err == nil && digits != "" {
		s += " # " + string(comment)
	}
	return s
}

// Sample simulates a firewall without the rule.
func (r Rule) Sample() (before, after string) {
	if r.Absent {
		return ask.Answered, ask.Answered
	}
	direction := "in"
	if r.Outgoing || r.Out != "" {
		direction = "out"
	}
	return ask.Answered + "+" + strings.Join([]string{
		string(cmp.Or(r.Action, Allow)), cmp.Or(r.Protocol, "any"), cmp.Or(r.Port, "any"), cmp.Or(r.To, "0.0.0.0/0"),
		cmp.Or(r.FromPort, "any"), cmp.Or(r.From, "0.0.0.0/0"), direction,
	}, " ") + "\n", ask.Answered
}
