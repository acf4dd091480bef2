// Package outlet decides what each output of a run hides, besides the secrets that the run itself
// masks. Files and the output of programs may hold secrets that hrun does not know.
//
// The journal of a distributed run is not an outlet: it is encrypted, and its client has the usual ones.
package outlet

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/secret"
)

// Outlet is a place where the results of a run end up.
type Outlet int

// The outlets.
const (
	Terminal Outlet = iota
	Callback        // the output under the name ansible-playbook
	JSON
	Plan
	JUnit
	Page // the HTML report
	History
)

// Request is what the user has asked of a run.
type Request struct {
	Diff bool // --diff
	Page bool // --report
	Full bool // HRUN_HISTORY=full

	Verbose bool // -v
	Printed bool // -vv

	Secrets *secret.Set // values of -e whose names suggest a secret; may be nil
}

// Policy says what an outlet shows. The zero value shows the least.
type Policy struct {
	Diffs   bool        // the content of files; otherwise a summary, such as "content +2 -1"
	Output  bool        // of exec; otherwise only the last lines of a command that failed
	Values  bool        // the texts that the condition of a skipped task has read
	Printed bool        // the commands of tasks that have not failed, and their output
	Secrets *secret.Set // to mask besides those that the run has masked; may be nil

	// Verbatim is for an outlet that its user reads at once. Of what only looks like a secret, it
	// hides no more than the private keys in diffs.
	Verbatim bool
}

// Policy returns what the outlet shows of a run.
func (o Outlet) Policy(r Request) Policy {
	switch o {
	case Terminal:
		return Policy{Diffs: r.Diff, Output: true, Values: r.Verbose, Printed: r.Printed, Verbatim: true}
	case Callback: // each task has its own keyword diff
		return Policy{Diffs: true, Output: true, Verbatim: true}
	case JSON, JUnit:
		return Policy{Diffs: r.Diff, Output: true, Values: r.Verbose, Printed: r.Printed, Secrets: r.Secrets}
	case Plan, Page:
		return Policy{Diffs: true, Output: true, Values: r.Verbose, Printed: r.Printed, Secrets: r.Secrets}
	}
	return Policy{Diffs: r.Diff || r.Page || r.Full, Output: r.Full, Values: r.Verbose || r.Full, Printed: r.Printed || r.Full, Secrets: r.Secrets}
}

// Text returns the content of a file or the output of a program without secrets.
func (p Policy) Text(s string) string { return p.hide(s, redact.Text) }

// Code is like Text for a command, a condition or YAML.
func (p Policy) Code(s string) string { return p.hide(s, redact.Code) }

// Name is like Text for the name of a stage, which is not searched for settings.
func (p Policy) Name(s string) string { return p.hide(s, redact.Name) }

// Title is like Text for the name of a task. A playbook's author has chosen it, whereas a task in Go
// may quote its data, such as a line.
func (p Policy) Title(s string, playbook bool) string {
	if playbook {
		return p.hide(s, redact.Title)
	}
	return p.Message(s)
}

// LiteralTitle is like Title for a task whose name the playbook spells out. No variable's name masks that.
func (p Policy) LiteralTitle(s string) string {
	name, item := redact.SplitTitle(s)
	item = p.hide(item, redact.Title)
	p.Secrets = nil
	return p.Name(name) + item
}

// Message is like Text for hrun's own words, such as a warning.
func (p Policy) Message(s string) string { return p.hide(s, redact.Message) }

// Warning is like Message for a warning of some name. One about a change beyond a plan ends with the lines
// that differ, which are a diff.
func (p Policy) Warning(text, name string) string {
	hasLines := name == string(warning.BeyondPlan) || name == string(warning.UnreviewedChange)
	if hasLines && !p.Diffs && !p.Verbatim {
		text, _, _ = strings.Cut(text, "; planned: ")
		text, _, _ = strings.Cut(text, "; needed: ")
	}
	return p.Message(text)
}

// Error is like Message for an error, which may be only what a program has said. It may start with the
// name of its stage or task: a stage named "secrets" must not make the rest look like a value.
func (p Policy) Error(text, name string) string {
	const refusal = "refused: not as planned" // the lines that follow it are a diff
	if before, _, found := strings.Cut(text, refusal+"\n"); found && !p.Diffs && !p.Verbatim {
		text = before + refusal
	}
	if strings.HasPrefix(text, name+": ") {
		return p.Message(text)
	}
	return p.Text(p.Message(text))
}

func (p Policy) hide(s string, guess func(string) string) string {
	if p.Verbatim {
		return s
	}
	if p.Secrets != nil {
		s = p.Secrets.Text(s)
	}
	return guess(s)
}

// Sides is like Text for both sides of a diff. A line that differs still does.
func (p Policy) Sides(was, want string) (string, string) {
	if p.Verbatim {
		return redact.Keys(was, want)
	}
	if p.Secrets != nil && len(p.Secrets.All()) > 0 {
		was, want = p.Secrets.Sides(was, want)
	}
	return redact.Sides(was, want)
}

// IsContent reports whether a step compares texts, rather than attributes such as a mode. In a
// tree, the field starts with the name of a file.
func IsContent(field, was, want string) bool {
	return field == "content" || strings.HasSuffix(field, " content") || strings.Contains(was, "\n") || strings.Contains(want, "\n")
}

// What stands for the sides of such a step, if they are left out.
const (
	NotShown = "(not shown)"
	Changed  = "(changed)"
)

// WithoutContent leaves out both sides, but still tells whether the text is new, or is removed.
func WithoutContent(was, want string) (string, string) {
	if was != "absent" {
		was = NotShown
	}
	if want != "absent" {
		want = Changed
	}
	return was, want
}
