package report

import "time"

// Exec is the result of a command on one host.
type Exec struct {
	Host           string
	Status         int // exit status; -1 if Err is set
	Stdout, Stderr string
	Took           time.Duration
	Err            error  // why the command was stopped early, or nil
	Hint           string // what to do about Err; may be empty
}
