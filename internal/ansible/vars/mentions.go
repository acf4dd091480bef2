package vars

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
)

var templateCode = lazyregexp.New(`(?s)\{\{.*\}\}|\{%.*%\}`)

// Mention adds to names all that a node may read, without evaluating it: the words of its templates,
// and those of the variables that they name. Keys count too. A condition is code without delimiters.
func (v *View) Mention(names map[string]bool, n value.Node, condition bool) {
	for _, item := range n.Items {
		v.Mention(names, item, condition)
	}
	for _, e := range n.Pairs {
		v.Mention(names, e.Value, false)
	}
	code := n.Text
	if n.Kind != value.Text {
		return
	} else if !condition {
		code = strings.Join(templateCode().FindAllString(code, -1), " ")
	}
	for name := range wordscan.Names(code) {
		if names[name] {
			continue
		}
		names[name] = true
		for d := range v.declarations(name) {
			v.Mention(names, d.node, false)
		}
	}
}

// Extra reports whether a variable is from -e.
func (v *View) Extra(name string) bool {
	own, has := v.run.roster.Variable(v.host, name)
	return has && own.Place.Extra
}

// OnlyExtra reports whether a variable is from -e, and would be undefined without that.
func (v *View) OnlyExtra(name string) bool {
	n := 0
	for range v.declarations(name) {
		n++
	}
	return n == 1 && v.Extra(name)
}

// Literals calls f for each number and each text without a template that a node has in clear,
// and for its keys.
func Literals(n value.Node, f func(any)) {
	n = n.Typed()
	for _, item := range n.Items {
		Literals(item, f)
	}
	for _, e := range n.Pairs {
		f(e.Key)
		Literals(e.Value, f)
	}
	if n.Kind > value.Boolean && n.Kind < value.Vault && !n.Secret && !n.Place.Sealed && !isTemplate(n) {
		if v, err := typed(n); err == nil {
			f(v)
		}
	}
}

// Literals is like [Literals] for the host's name and its variables in the inventory.
func (v *View) Literals(f func(any)) {
	f(v.host.Name)
	for name := range v.host.Vars {
		n, _ := v.run.roster.Variable(v.host, name)
		Literals(n, f)
	}
}
