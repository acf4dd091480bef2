package aptget

import (
	"cmp"
	"errors"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Mark is the task that sets a package's selection in dpkg's database.
type Mark = mark

type mark struct{ Name, Selection string }

func (m mark) String() string { return "selection of " + m.Name }

func (m mark) Probe() sh.Script { return sh.Cmd("set", "--", m.Name) + "\n" + listed }

func (m mark) Question() tasks.Question { return listedQuestion(m.Probe(), []string{m.Name}, "") }

func (m mark) Sample() (before, after string) {
	line := "package|" + Spec{Name: m.Name}.bare() + "|all|installed|1|"
	return line + "install\n", line + m.Selection + "\n"
}

func (m mark) Plan(got string) (c tasks.Change, err error) {
	is, err := parseStatus(got)
	if err != nil {
		return c, err
	}
	r, known := is.find(is.records, m.Name)
	c.Differ("selection", cmp.Or(r.selection, "install"), m.Selection,
		sh.Lines(await(60), sh.Feed([]byte(m.Name+" "+m.Selection+"\n"), "dpkg --set-selections")))
	if !known || r.selection == "unknown" {
		return c, errors.New("Failed to find package '" + m.Name + "' to perform selection '" + m.Selection + "'.")
	}
	return c, nil
}

// Was returns the selection that the probe has found.
func (m mark) Was(got string) (string, error) {
	is, err := parseStatus(got)
	return is.record(m.Name).selection, err
}
