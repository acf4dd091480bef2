package flags

import (
	"context"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// passwords come from the command line and apply to all hosts. Either may be empty.
type passwords struct{ login, become inventory.Password }

// passwords prompts for or reads the passwords that the flags request.
func (f *Connection) passwords(ctx context.Context, in *invocation.Invocation) (got passwords, err error) {
	if f.askPass {
		got.login, err = in.AskPassword(ctx, "login password: ")
		if err != nil {
			return got, err
		}
	}
	if f.askBecomePass {
		question := "sudo password: "
		if f.askPass {
			question = "sudo password (empty: the login password): "
		}
		got.become, err = in.AskPassword(ctx, question)
		if err != nil {
			return got, err
		}
		if got.become == "" {
			got.become = got.login
		}
	}
	if f.becomePasswordFile != "" {
		got.become, err = passwordIn(ctx, f.becomePasswordFile)
		if err != nil {
			return got, cmderr.Usagef("--become-password-file: %w", err)
		}
	}
	in.Mask(got.secrets)
	return got, nil
}

func (p passwords) secrets() []sh.Secret {
	return []sh.Secret{sh.NewSecret(string(p.login)), sh.NewSecret(string(p.become))}
}
