package secretcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/editor"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// editSecret opens a new or existing secret in an editor.
func (f *secretFlags) editSecret(_ context.Context, in *invocation.Invocation, store *secrets.Store, names []string) error {
	name := names[0]
	if err := editor.Check(in); err != nil {
		return fmt.Errorf("%w; to read the value from standard input, use: hrun secret set %s", err, sh.Quote(name))
	}
	current := func() (string, error) {
		secret, err := store.Get(name)
		if errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
		return secret.Reveal(), err
	}
	before, err := current()
	if err != nil {
		return err
	}
	saved, err := editor.Edit(in, editor.Document{
		Name: "secret", Content: []byte(before),
		Keeper: editor.Keeper{Path: paths.Abs(in.StoreDir(f.files)), Secret: name},
		Save: func(content []byte) error {
			if now, err := current(); err != nil {
				return err
			} else if now != before {
				return fmt.Errorf("secret %q has been changed by something else in the meantime", name)
			}
			return store.Set(name, sh.NewSecret(string(content)))
		},
	})
	switch {
	case err != nil:
		return err
	case saved:
		return in.Note("secret %q has a new value", name)
	}
	return in.Note("secret %q is unchanged", name)
}
