package inputs

import (
	"github.com/hrun-dev/hrun/internal/ansible/dataflow"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
)

// Mentions tells which variables some templates may read.
type Mentions struct {
	words    map[string]bool
	indirect bool // they may compute the name of a variable
}

// NewMentions returns the mentions of no template.
func NewMentions() *Mentions { return &Mentions{words: map[string]bool{}} }

// Has reports whether the templates contain a word.
func (m *Mentions) Has(word string) bool { return m.words[word] }

// MayRead reports whether the templates name a variable, or may compute its name.
func (m *Mentions) MayRead(variable string) bool { return m.words[variable] || m.indirect }

// AddText adds a template, or the content of a file.
func (m *Mentions) AddText(text string) {
	for w := range wordscan.Names(text) {
		m.words[w] = true
	}
	m.indirect = m.indirect || dataflow.ReadsIndirectly(text)
}

// AddNodes adds all texts in the nodes, except for keys.
func (m *Mentions) AddNodes(nodes ...value.Node) {
	for _, n := range nodes {
		m.AddText(n.Text)
		m.AddNodes(n.Items...)
		for _, e := range n.Pairs {
			m.AddNodes(e.Value)
		}
	}
}
