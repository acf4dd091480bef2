package program

// The types in this file explain a [Verdict]. Package report documents their fields.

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
type Value struct {
	Name, Text string
	Private    bool
}

// Quote is a line of a file.
type Quote struct{ Source, Text string }
