package flags

import (
	"context"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/internal/secret/handover"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/secrets"
)

// ShareSecrets makes the client of a distributed run send what it reads for {secret: NAME},
// and a worker use that. Call it before Load, and run with the context that it returns.
func (f *Inventory) ShareSecrets(ctx context.Context) context.Context {
	if w := durable.WorkerOf(ctx); w != nil {
		f.shared = handover.Adopt(w.Request.Secrets, false)
		return ctx
	}
	f.shared = &handover.Ledger{}
	client := durable.ClientOf(ctx)
	return durable.WithClient(ctx, &durable.Client{ID: client.ID, Latest: client.Latest, Start: func(ctx context.Context, r durable.Request) (durable.Run, error) {
		r.Secrets = f.shared.All()
		if len(r.Secrets) > 0 {
			deleteCredentials(r.Secrets, f.loaded)
		}
		return client.Start(ctx, r)
	}})
}

func (f *Inventory) readSecret(ctx context.Context, source secrets.Source, name string) (string, error) {
	if given, ok := f.shared.Given(name); ok {
		return given, nil
	}
	secret, err := source.Read(ctx, name)
	if err == nil {
		f.shared.Note(name, secret.Reveal())
	}
	return secret.Reveal(), err
}

// deleteCredentials removes the secrets that connection variables name, even if a recipe has
// read them too. Workers have their own.
func deleteCredentials(used map[string][]byte, inv *inventory.Inventory) {
	r := roster.Unwrap(inv.Roster(inventory.Host{}))
	for _, h := range inv.Hosts() {
		for name := range h.Vars {
			if !strings.HasPrefix(name, "ansible_") {
				continue
			}
			if n, _ := r.Variable(&h, name); n.IsSource() && len(n.Pairs) == 1 && n.Pairs[0].Key == "secret" {
				delete(used, n.Pairs[0].Value.Text)
			}
		}
	}
}
