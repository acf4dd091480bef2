package report

import "strings"

// Command is a command or a script of a task.
type Command struct {
	Line   string // as its author wrote it; empty for one of hrun's own scripts
	Status int    // -1 if it has not run, or has not exited

	// The end of its output, unless the task has failed: then the [Event] has that.
	Stdout, Stderr string
}

// Condition is a condition of a playbook, as it was last evaluated.
type Condition struct {
	Keyword string  // "when", "until", "failed_when" or "assert"
	Text    string  // as it is written
	Values  []Value // of the variables that it has read, in that order
}

// Value is what a variable was, or a part of one.
type Value struct {
	Name string // such as "result.rc"
	Text string // on one line, and shortened; a string is in quotes

	// Private says that Text may have the output of a program or the content of a file.
	Private bool
}

// Quote is a line of a file on the control node.
type Quote struct {
	Source string // FILE:LINE
	Text   string
}

// Failure is what has gone wrong with a task or a host. All output formats are rendered from it.
type Failure struct {
	Message string // the text of the error
	Cause   string // the same, without the host, task and place that it is about

	// The others are those of the [Event].
	Found, Hint, Source string
	Stdout, Stderr      string
	Command             *Command
	Condition           *Condition
	Quote               *Quote
}

// Failure returns the parts of the event that explain its error. Without one, Message and Cause are empty.
func (e Event) Failure() Failure {
	f := Failure{
		Message: text(e.Err), Found: e.Found, Hint: e.Hint, Source: e.Source, Stdout: e.Stdout, Stderr: e.Stderr,
		Command: e.Command, Condition: e.Condition, Quote: e.Quote,
	}
	f.Cause = f.Message
	for _, known := range []string{e.Host + ": " + e.Stage + ": " + e.Task, e.Host, e.Source} {
		f.Cause = strings.TrimPrefix(f.Cause, known+": ")
	}
	if rest, ok := strings.CutPrefix(f.Cause, e.Host+" does not exist"); ok {
		f.Cause = "the host does not exist" + rest // so that hosts can share the line
	}
	return f
}
