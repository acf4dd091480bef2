// Package databases has the modules for PostgreSQL, MySQL and MariaDB.
package databases

import (
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// params splits a list of parameters at its commas.
func params(list string) []string {
	names := strings.Split(list, ",")
	for i, name := range names {
		names[i] = strings.TrimSpace(name)
	}
	return names
}

// items returns a list argument without empty items, or the spaces around others.
func items(c *module.Call, name string) []string {
	return slices.DeleteFunc(params(strings.Join(c.Strings(name), ",")), func(s string) bool { return s == "" })
}

// optionalInt returns nil for an argument that is missing or empty.
func optionalInt(c *module.Call, name string) *int {
	if c.String(name) == "" {
		return nil
	}
	return new(c.Int(name, 0))
}

// query is a task that reads from a server. Its failure is an error of Plan, so that check
// mode waits for a server that is only planned.
type query struct {
	Name   string
	Client string `definition:"-"` // the program that Script needs
	Script sh.Script
	Reads  []effect.Resource
}

func (q query) Effects(string) effect.Effects { return effect.Effects{Reads: q.Reads} }

func (q query) String() string { return q.Name }

func (q query) Probe() sh.Script {
	return lacks(q.Client) + "{ problem=$(" + sh.Group(q.Script) + ` 2>&1 >&3) && echo ok || printf '\000%s' "$problem"; } 3>&1`
}

func (q query) Plan(got string) (c tasks.Change, err error) {
	if got == missing {
		return c, missingError(q.Client)
	}
	if _, problem, failed := strings.Cut(got, "\x00"); failed {
		return c, errors.New(strings.Join(strings.Fields(problem), " "))
	}
	c.Output = strings.TrimSuffix(got, "ok\n")
	if c.Output == "" {
		c.Tentative = "the answer depends on the server's state"
	}
	return c, nil
}

func (query) Sample() (before, after string) { return "ok\n", "ok\n" }

// lines returns the lines that a query prints.
func (q query) lines(c *module.Call) ([]string, error) {
	o, err := do(c, q)
	if err != nil || o.Stdout == "" {
		return nil, err
	}
	return strings.Split(strings.TrimSuffix(o.Stdout, "\n"), "\n"), nil
}
