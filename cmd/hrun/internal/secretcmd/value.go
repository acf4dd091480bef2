package secretcmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func getSecret(_ context.Context, in *invocation.Invocation, store *secrets.Store, names []string) error {
	secret, err := store.Get(names[0])
	if err != nil {
		return err
	}
	_, err = io.WriteString(in.Stdout, secret.Reveal())
	return err
}

func setSecret(ctx context.Context, in *invocation.Invocation, store *secrets.Store, names []string) error {
	value, err := newValue(ctx, in, names[0])
	if err != nil {
		return err
	}
	return store.Set(names[0], sh.NewSecret(value))
}

// newValue prompts twice on a terminal. Otherwise it reads stdin verbatim, because a
// key's trailing newline may matter.
func newValue(ctx context.Context, in *invocation.Invocation, name string) (string, error) {
	if !in.OnTerminal() {
		value, err := input.All(ctx, in.Stdin, "it", input.Secret)
		if err != nil {
			return "", fmt.Errorf("reading the secret from standard input: %w", err)
		}
		if !bytes.Equal(input.Value(value), value) {
			in.Warn("the value is UTF-16 or starts with a byte-order mark, and is stored like that; for a password or a key, save it as plain UTF-8")
		}
		return string(value), nil
	}
	first, err := in.AskPassword(ctx, fmt.Sprintf("secret %q: ", name))
	if err != nil {
		return "", err
	}
	second, err := in.AskPassword(ctx, "confirm: ")
	if err != nil {
		return "", err
	}
	if first != second {
		return "", errors.New("the values do not match; nothing was changed")
	}
	return string(first), nil
}
