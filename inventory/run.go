package inventory

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/input"
)

// Run holds the per-run settings of a long-lived inventory.
type Run struct {
	// Context replaces that of the inventory's [Sources]. Nil keeps it.
	Context context.Context

	// Secret reads {secret: NAME} if the inventory's Sources cannot. It may be nil.
	Secret func(name string) (string, error)

	// Kinds are the kinds of connection that the run supports besides SSH and Local.
	Kinds []Kind
}

// For returns the inventory as one run sees it. The two share the values that have
// been read from sources. The runner calls it.
func (inv *Inventory) For(r Run) *Inventory {
	env := *inv.env
	if r.Context != nil {
		env.Options.Context = input.WithWatchOf(r.Context, env.Context())
	}
	if r.Secret != nil && env.from.Secret == nil {
		env.RunSecret = r.Secret
	}
	view := inv.Map(func(h Host) Host {
		h.env = &env
		if kind := h.Connection.Kind; kind != SSH && kind != Local && slices.Contains(r.Kinds, kind) {
			h.unsupported = slices.DeleteFunc(slices.Clone(h.unsupported), func(u unsupportedSetting) bool { return u.variable == "ansible_connection" })
		}
		return h
	})
	view.env = &env
	return view
}
