package inventory

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// environment is what the hosts of one inventory share.
type environment struct {
	source.Resolver

	origin origin
	from   Sources
	used   *usage        // shared with derived inventories
	order  *ansibleOrder // for templates; nil for a standalone host
}

func newEnvironment(from Sources) *environment {
	o := source.Options{Context: from.Context, Prompt: from.Prompt, Secret: from.Secret, PlayDirs: from.PlayDirs}
	o.TrustDynamic = from.Config.defaults.TrustDynamic
	if from.VaultPasswords != nil {
		o.VaultPasswords = func() ([]string, error) {
			passwords, err := from.VaultPasswords()
			return convert[string](passwords), err
		}
	}
	return &environment{Resolver: *source.NewResolver(o), from: from, used: &usage{}}
}

// derived returns the environment of a derived inventory.
func (e *environment) derived() *environment {
	return &environment{Resolver: *e.Renewed(), origin: e.origin, from: e.from, used: e.used}
}

func (e *environment) secrets() []Password { return convert[Password](e.Secrets.All()) }

func (e *environment) hook() hook { return secret.NewHook(e.Secrets) }

// environment returns that of the host's inventory or, for a standalone host, one with the
// zero [Sources].
func (h Host) environment() *environment {
	if h.env == nil {
		return newEnvironment(Sources{})
	}
	return h.env
}

func convert[To, From ~string](all []From) (converted []To) {
	for _, s := range all {
		converted = append(converted, To(s))
	}
	return converted
}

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
		kind := h.Connection.Kind
		serves := func(own Kind) bool { return own == kind || Kind(connkind.Of(own).Name) == kind }
		if kind != SSH && kind != Local && slices.ContainsFunc(r.Kinds, serves) {
			h.unsupported = slices.DeleteFunc(slices.Clone(h.unsupported), func(u unsupportedSetting) bool { return u.variable == "ansible_connection" })
		}
		return h
	})
	view.env = &env
	return view
}
