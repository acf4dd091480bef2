package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/hrun-dev/hrun/internal/input"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func (p *Program) getSecret(_ context.Context, store *secrets.Store, names []string) error {
	secret, err := store.Get(names[0])
	if err != nil {
		return err
	}
	_, err = io.WriteString(p.Stdout, secret.Reveal())
	return err
}

func (p *Program) setSecret(ctx context.Context, store *secrets.Store, names []string) error {
	value, err := p.newValue(ctx, names[0])
	if err != nil {
		return err
	}
	return store.Set(names[0], sh.NewSecret(value))
}

// newValue prompts twice on a terminal. Otherwise it reads stdin verbatim, because a
// key's trailing newline may matter.
func (p *Program) newValue(ctx context.Context, name string) (string, error) {
	if !p.onTerminal() {
		value, err := input.All(ctx, p.Stdin, "it", input.Secret)
		if err != nil {
			return "", fmt.Errorf("reading the secret from standard input: %w", err)
		}
		if !bytes.Equal(input.Value(value), value) {
			p.warn("the value is UTF-16 or starts with a byte-order mark, and is stored like that; for a password or a key, save it as plain UTF-8")
		}
		return string(value), nil
	}
	first, err := p.ask(ctx, fmt.Sprintf("secret %q: ", name))
	if err != nil {
		return "", err
	}
	second, err := p.ask(ctx, "confirm: ")
	if err != nil {
		return "", err
	}
	if first != second {
		return "", errors.New("the values do not match; nothing was changed")
	}
	return string(first), nil
}
