package secretcmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/recipes/secrets"
)

func keygen() *cobra.Command {
	return &cobra.Command{
		Use:   "keygen",
		Short: "Create your age identity and print its recipient",
		Args:  cobra.NoArgs,
		RunE: invocation.Action(func(ctx context.Context, in *invocation.Invocation, _ []string) error {
			path := cmp.Or(in.Config.Identity, secrets.DefaultIdentity())
			recipient, err := secrets.Keygen(path)
			if errors.Is(err, fs.ErrExist) {
				return existingIdentity(ctx, path)
			}
			if err != nil {
				return fmt.Errorf("creating an identity: %w", err)
			}
			if _, err := fmt.Fprintln(in.Stdout, recipient); err != nil {
				return err
			}
			return in.Note("saved the identity to %s; back it up, because you cannot decrypt secrets without it", path)
		}),
	}
}

// existingIdentity returns the error for an identity file that keygen will not overwrite.
// It includes the recipient if the file is a readable, unencrypted age identity.
func existingIdentity(ctx context.Context, path string) error {
	exists := fmt.Errorf("an identity already exists in %s", path)
	text, err := input.File(ctx, path, input.Secret)
	if err != nil {
		return exists
	}
	identities, _ := age.ParseIdentities(bytes.NewReader(input.Value(text))) // the error could quote a key
	for _, identity := range identities {
		if key, ok := identity.(*age.X25519Identity); ok {
			return fmt.Errorf("%w; its recipient is %s", exists, key.Recipient())
		}
	}
	return exists
}
