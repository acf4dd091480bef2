package inventory

import (
	"github.com/hrun-dev/hrun/internal/input"
	"github.com/hrun-dev/hrun/internal/value"
)

// Parse reads a YAML or INI inventory from memory. The name appears in errors, and
// its extension selects the format as it does for [Load].
//
// The inventory has no access to the control node, so the text may come from a user
// of your program. It is an error if it names a key file, a known_hosts file or an SSH
// agent, forwards the agent, or has a local connection. Values from [Sources], @FILE and
// [Inventory.ReadFile] fail when they are used. The text still decides which addresses
// are dialled with your credentials, and what the parameters of recipes are. Recipes that
// work on the control node, such as vm, busybox and hapx/verify, still do so, and must
// not be run with untrusted parameters.
//
// Its hosts fail if they have an ssh option that runs a program or reads a file, such as
// ProxyCommand or -F. ~/.ssh/config does not apply to them, unless your program names it.
//
// [Sources.Parse] reads text that you trust.
func Parse(name string, text []byte) (*Inventory, error) {
	d := newDraft()
	d.env.Confined = true
	return d.parse(name, text)
}

// Parse reads a YAML or INI inventory from memory, with values from these sources.
// Relative paths start at the working directory.
func (s Sources) Parse(name string, text []byte) (*Inventory, error) {
	d := newDraft()
	d.env = newEnvironment(s)
	return d.parse(name, text)
}

func (d *draft) parse(name string, text []byte) (*Inventory, error) {
	data, at, err := d.env.Unseal(input.Text(text), value.Place{File: name})
	if err == nil {
		err = d.readFormat(data, at, true)
	}
	if err != nil {
		d.fault(err)
	}
	return d.assemble("")
}
