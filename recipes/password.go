package recipes

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Password returns the named secret as text. If it does not exist, it is generated from 32 letters
// and digits, and stored. An error fails the build.
//
// A stored secret is never changed. If it is binary, like those of [Secrets.Secret], the password is
// derived from it, and is the same in every run.
func (p *Play) Password(name string) sh.Secret {
	stored, err := storedPassword(p.Secrets, name)
	if err != nil {
		err = fmt.Errorf("password %s: %w", name, err)
		if program.Built(p.Context()) { // nothing may be left to collect the error
			panic(err)
		}
		p.AddError(err)
		return sh.Secret{}
	}
	password := secret.Password(stored.Reveal())
	p.given.Add(password)
	return sh.NewSecret(password)
}

// passwordSource is a [Secrets] that can store text, which its user can then look up.
type passwordSource interface {
	Password(name string) (sh.Secret, error)
}

func storedPassword(source Secrets, name string) (sh.Secret, error) {
	switch source := source.(type) {
	case nil:
		return sh.Secret{}, errors.New("the play has no secret store")
	case *memory:
		return storedPassword(source.Secrets, name)
	case passwordSource:
		return source.Password(name)
	}
	return source.Secret(name, secret.PasswordLength)
}
