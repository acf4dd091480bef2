package commands

import (
	"cmp"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/launch"
)

// ending is the outcome of a process.
type ending struct {
	Found          string // the guard's verdict; the other fields are set if it was due
	Status         int
	Stdout, Stderr string
	Start, End     time.Time
}

// run runs the process. The ending is nil if it is not known.
func run(p launch.Process, c *module.Call) (*ending, error) {
	p.ReadOnly = c.ReadOnly
	start := time.Now()
	o, err := c.Do(p)
	e := &ending{Found: launch.Due, Status: o.Status, Stdout: o.Stdout, Stderr: o.Stderr, Start: cmp.Or(o.Start, start), End: cmp.Or(o.End, time.Now())}
	found, rest, _ := strings.Cut(o.Before, "\n")
	c.Ran = p.ReadOnly && found == launch.Due
	switch {
	case o.Planned, err != nil && o.Status <= 0 && found != launch.NoDirectory:
		return nil, err
	case found != "" && found != launch.Due:
		return &ending{Found: found}, err
	case p.ReadOnly && err == nil:
		nul, last := strings.LastIndexByte(rest, 0), strings.LastIndexByte(rest, '\n')
		e.Status, err = strconv.Atoi(rest[last+1:])
		if err != nil || nul < 0 || last < nul {
			return nil, errors.New("the output of the command is incomplete")
		}
		e.Stdout, e.Stderr = rest[:nul], rest[nul+1:last]
	}
	e.Stdout, e.Stderr = launch.Printed(e.Stdout), launch.Printed(e.Stderr)
	return e, err
}
