package apply

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/extravars"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// secretNames finds the values of -e that a plan must treat as secrets because of their names.
// Only the parameters of a recipe have types that tell, and a playbook or a role can read
// those as well.
type secretNames struct {
	typed   []string    // the variables that hold the recipes' parameters
	ansible atomic.Bool // a playbook or a role has been read, which may happen only after facts
}

// maskByName masks those values in the runs of the returned context, so that they reach no
// diff or digest of a plan.
func maskByName(ctx context.Context, in *invocation.Invocation, recipes, extra []string) (context.Context, *secretNames) {
	n := &secretNames{}
	for _, name := range recipes {
		if r, err := in.Config.Catalog.Find(name); err == nil {
			n.typed = append(n.typed, r.Variable())
		}
	}
	untyped := secret.Convert(n.values(extra), sh.NewSecret)
	in.Mask(func() []sh.Secret { return untyped })
	secrets := func() []string {
		n.ansible.Store(true)
		return n.values(extra)
	}
	return program.WithBuild(ctx, func(b *program.Build) { b.ExtraSecrets = secrets }), n
}

// has reports whether the text that the keys lead to is a secret. A switch, such as
// password_authentication=no, is not.
func (n *secretNames) has(keys []string, text string) bool {
	_, isSwitch := value.ParseBool(text)
	return !isSwitch && (n.ansible.Load() || !slices.Contains(n.typed, keys[0])) && slices.ContainsFunc(keys, secret.IsCoreName)
}

func (n *secretNames) values(extra []string) (found []string) {
	for _, assignment := range extra {
		if _, file := extravars.File(assignment); file {
			continue
		}
		set, _ := extravars.LeavesOf(assignment) // loading the inventory reports the error
		for path, text := range set {
			if n.has(strings.Split(path, extravars.Separator), text) {
				found = append(found, text)
			}
		}
	}
	return found
}
