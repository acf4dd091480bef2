package undo

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
)

// notes collects what an undo does not reverse, so that each thing is named once for all hosts.
type notes struct {
	texts []string
	hosts map[string][]string // by text
}

func (n *notes) add(host string, texts []string) {
	if n.hosts == nil {
		n.hosts = map[string][]string{}
	}
	for _, text := range texts {
		if n.hosts[text] == nil {
			n.texts = append(n.texts, text)
		}
		if !slices.Contains(n.hosts[text], host) {
			n.hosts[text] = append(n.hosts[text], host)
		}
	}
}

// warn has the play name them before its first change. The warnings have no name, so no inventory can accept them.
func (n *notes) warn(p *recipes.Play) {
	for _, text := range n.texts {
		hosts := n.hosts[text]
		names := strings.Join(hosts, ", ")
		if len(hosts) > 4 {
			names = fmt.Sprintf("%s and %d more", strings.Join(hosts[:3], ", "), len(hosts)-3)
		}
		p.Warn("not undone on %s: %s", names, text)
	}
}

// notReversed returns a line for each thing that stays as the run has left it.
func (w work) notReversed() (lines []string) {
	if w.log == nil {
		return nil
	}
	for _, remark := range w.Stays {
		lines = append(lines, remark.Text)
	}
	if w.record.Damaged > 0 {
		lines = append(lines, "the record in "+w.record.Dir+" has damaged lines, so changes may be missing")
	}
	return append(lines, w.refused()...)
}
