package inventory

import (
	"cmp"
	"crypto/sha256"
	"io"
)

// Variant is a set of hosts that have the same value of a variable.
type Variant struct {
	Hosts []string // names, in file order
	Unset bool     // they lack the variable

	// Origin names the first host, its group and the source of the value, for messages.
	Origin string

	// Inventory has all hosts, but its [Inventory.Parameters] decodes this value.
	Inventory *Inventory
}

// choice is the host whose variable stands for all.
type choice struct {
	variable string
	host     Host
}

// Variants divides the hosts by their value of a variable, with its templates evaluated.
// Dotted assignments of [Inventory.WithExtra] apply to every variant.
func (inv *Inventory) Variants(variable string) []Variant {
	var all []Variant
	var firsts []Host
	index := map[[sha256.Size]byte]int{}
	for _, h := range inv.hosts {
		unset := !h.has(variable)
		if part, ok := h.parts[variable]; ok && unset {
			h.Vars = h.Vars.named()
			h.Vars[variable] = part
		}
		sum := sha256.New()
		if v, err := h.Evaluate(variable); err != nil { // Parameters reports it
			_, _ = io.WriteString(sum, err.Error())
		} else {
			v.node.Structured().Fingerprint(sum)
		}
		key := [sha256.Size]byte(sum.Sum(nil))
		i, known := index[key]
		if !known {
			view := *inv
			view.chosen = &choice{variable, h}
			i, index[key] = len(all), len(all)
			all, firsts = append(all, Variant{Unset: unset, Inventory: &view}), append(firsts, h)
		}
		all[i].Hosts = append(all[i].Hosts, h.Name)
	}
	for i, h := range firsts {
		from := "no value"
		if v, set := h.Vars[variable]; set {
			from = "the value from " + cmp.Or(v.Source, "the program")
		}
		all[i].Origin = h.describe(variable, firsts[:min(len(firsts), 8)]) + " with " + from
	}
	return all
}
