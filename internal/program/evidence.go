package program

import "github.com/hrun-dev/hrun/tasks/sh"

// Scripted is a task or an action that runs scripts of the recipe's author. Either may be empty.
type Scripted interface {
	Scripts() (probe, apply sh.Script)
}

// The other types in this file explain a [Verdict]. Package report documents their fields.

// Command is what a task has run.
type Command struct {
	Line           string
	Status         int
	Stdout, Stderr string
}

// Condition is a condition, with the variables that it has read.
type Condition struct {
	Keyword, Text string
	Values        []Value
}

// Value is a variable, as it is shown.
type Value struct{ Name, Text string }

// Quote is a line of a file.
type Quote struct{ Source, Text string }
