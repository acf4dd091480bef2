package varsplugins

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/value"
)

// wireNode is a value as varsplugins.py sends it.
type wireNode struct {
	Kind, Text string
	Secret     bool
	Items      []wireNode
	Pairs      [][2]wireNode
}

// node converts a value. Its secrets count as those of an encrypted file, unless the plugin is public.
func (w wireNode) node(at value.Place, public bool) value.Node {
	n := value.Node{Place: at, Text: w.Text}
	n.Place.Sealed = w.Secret && !public
	switch w.Kind {
	case "boolean":
		n.Kind = value.Boolean
	case "number":
		n.Kind = value.Number
	case "vault":
		n.Kind = value.Vault
	case "verbatim":
		n.Kind = value.Verbatim
	case "trusted":
		n.Kind = value.Text
	case "unmarked": // ansible-core 2.18 and earlier evaluate it, wherever the plugin has it from
		n.Kind = value.Text
		n.Place.Generated = n.IsTemplate()
	case "list":
		n.Kind = value.List
		for _, item := range w.Items {
			n.Items = append(n.Items, item.node(at, public))
		}
		n.Place.Sealed = slices.ContainsFunc(n.Items, func(item value.Node) bool { return item.Place.Sealed })
	case "mapping":
		n.Kind = value.Mapping
		n.Form = value.Computed // or {command: ...} from a database would run a program
		for _, pair := range w.Pairs {
			key := pair[0].node(at, public)
			n.Pairs = append(n.Pairs, value.Entry{Place: at, Key: key.Text, KeyKind: key.Kind, Value: pair[1].node(at, public)})
		}
		n.Place.Sealed = slices.ContainsFunc(n.Pairs, func(e value.Entry) bool { return e.Value.Place.Sealed })
	}
	return n
}
