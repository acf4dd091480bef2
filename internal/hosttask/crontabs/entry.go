package crontabs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
)

// Marker starts the line above a job, and is followed by its name.
const Marker = "#Ansible: "

// Entry edits one job or variable of a crontab.
type Entry struct {
	Name, Line       string
	Variable, Absent bool
	After, Before    string // the variable that a new one goes next to
}

func (e Entry) Edit(old string) (_ string, err error) {
	lines := textfile.Lines(old)
	if e.Variable {
		lines, err = e.variable(lines)
	} else {
		lines = e.job(lines)
	}
	if err != nil || textfile.Join(lines) == old {
		return old, err
	}
	text := strings.TrimRight(textfile.Join(lines), "\r\n")
	if strings.TrimSpace(text) == "" {
		return "", nil
	}
	return text + "\n", nil
}

func (e Entry) job(old []string) (lines []string) {
	marker := Marker + e.Name
	var own []string
	if !e.Absent {
		own = []string{marker, e.Line}
	}
	if !slices.Contains(old, marker) {
		// The same job without a name is adopted.
		for i, line := range old {
			switch {
			case e.Absent || line != e.Line:
			case i == 0 || !strings.HasPrefix(old[i-1], Marker):
				return slices.Insert(old, i, marker)
			case old[i-1] == Marker:
				return slices.Replace(old, i-1, i, marker)
			}
		}
		return append(old, own...)
	}
	for i := 0; i < len(old); i++ {
		if old[i] != marker {
			lines = append(lines, old[i])
			continue
		}
		lines = append(lines, own...)
		if i+1 < len(old) && !strings.HasPrefix(old[i+1], Marker) {
			i++
		}
	}
	return lines
}

func (e Entry) variable(lines []string) ([]string, error) {
	sets := func(name string) func(string) bool {
		return func(line string) bool { return strings.HasPrefix(line, name+"=") }
	}
	if e.Absent {
		return slices.DeleteFunc(lines, sets(e.Name)), nil
	}
	if slices.ContainsFunc(lines, sets(e.Name)) {
		for i, line := range lines {
			if sets(e.Name)(line) {
				lines[i] = e.Line
			}
		}
		return lines, nil
	}
	at := 0
	if other := e.After + e.Before; other != "" {
		at = slices.IndexFunc(lines, sets(other))
		if at < 0 {
			return nil, fmt.Errorf("the crontab has no variable named '%s'", other)
		} else if e.After != "" {
			at++
		}
	}
	return slices.Insert(lines, at, e.Line), nil
}

// With returns the entry with its line. When is all that precedes a job's command.
func (e Entry) With(when, job string) Entry {
	job = strings.Trim(job, "\r\n")
	e.Line = when + " " + job
	if e.Variable {
		e.Line = e.Name + `="` + job + `"`
	}
	return e
}
