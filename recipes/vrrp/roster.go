package vrrp

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// roster records the nodes on each of them, because a multicast configuration does not
// name them. A node stays on record until it is listed as removed.
type roster struct{ Nodes, Removed []string }

var (
	_ tasks.Questioner = roster{}
	_ tasks.Sampler    = roster{}
)

// rosterPath holds a line "member NAME" for each node; its name carries the version.
const rosterPath = `"$hrun_state"/vrrp-members.1`

func (roster) String() string { return "record of the members" }

// Probe prints the record.
func (roster) Probe() sh.Script {
	return `if [ -r ` + rosterPath + ` ]; then
	while read -r line; do printf '%s\n' "$line"; done <` + rosterPath + `
fi`
}

// Question implements [tasks.Questioner].
func (r roster) Question() tasks.Question { return tasks.Question{Probe: r.Probe(), Answer: r.Probe()} }

// Plan replaces the record.
func (r roster) Plan(got string) (c tasks.Change, err error) {
	was := prefixed("member ", got)
	want := slices.DeleteFunc(slices.Concat(was, r.Nodes), func(name string) bool { return slices.Contains(r.Removed, name) })
	want = slices.Compact(slices.Sorted(slices.Values(want)))
	c.Differ("members", strings.Join(was, ", "), strings.Join(want, ", "), sh.Lines(
		`mkdir -p "$hrun_state"`,
		sh.Cmd("printf", append([]string{`member %s\n`}, want...)...)+" >"+rosterPath+".new",
		"mv "+rosterPath+".new "+rosterPath,
	))
	return c, nil
}

// Sample simulates a new node.
func (r roster) Sample() (before, after string) {
	return "", "member " + strings.Join(slices.Sorted(slices.Values(r.Nodes)), "\nmember ") + "\n"
}
