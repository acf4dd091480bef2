package inventory

import (
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
)

// owner is what sets a variable.
type owner struct {
	group string // empty for a host, and for -e
	used  *usage

	plugin bool // a vars plugin has set it, at the stage task
}

// usage is the names of the variables that have been read, for any host.
type usage struct {
	names   sync.Map
	decoded decode.Ledger
}

func (v Value) use() {
	if v.owner != nil {
		v.owner.used.names.LoadOrStore(v.name, true)
	}
}

// addMentioned counts each word in the configuration of a plugin as a variable that it has read.
func (u *usage) addMentioned(config value.Node) {
	separates := func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for word := range strings.FieldsFuncSeq(config.Text, separates) {
		u.names.Store(word, true)
	}
	for _, item := range config.Items {
		u.addMentioned(item)
	}
	for _, e := range config.Pairs {
		u.addMentioned(e.Value)
	}
}

// Unused returns the variables that nothing has decoded, evaluated or printed so far, for
// any host, each with its value on the first host that has it. If an assignment such as
// KEY=VALUE sets any part of one, its Source is "-e". Connection variables, and values
// that a program has set, are left out.
func (inv *Inventory) Unused() Vars {
	unused := Vars{}
	for _, h := range inv.hosts {
		for name, v := range h.Vars {
			if _, listed := unused[name]; listed || v.owner == nil || value.IsConnectionVariable(name) {
				continue
			}
			if _, used := v.owner.used.names.Load(name); used {
				continue
			}
			if slices.ContainsFunc(v.node.Pairs, func(e value.Entry) bool { return e.Place.File == value.CommandLine }) {
				v.Source = value.CommandLine
			}
			v.owner = nil // the caller's look does not count
			unused[name] = v
		}
	}
	return unused
}
