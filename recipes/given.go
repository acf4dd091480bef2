package recipes

import (
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/held"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Decode is like [inventory.Host.Decode], and also masks the decoded secrets in
// all output of the run, even if the role embeds them in other text. It has a
// value receiver, like the method that it shadows.
func (h Host) Decode(variable string, into any) error {
	if h.play == nil {
		return h.Host.Decode(variable, into)
	}
	err := h.decodeShared(program.CallSite(), variable, into)
	h.play.give(into)
	return err
}

// give records the secrets in a recipe's parameters. It skips a secret that
// equals a plain parameter, such as the password "admin" of the user "admin":
// masking it would hide nothing and make the output harder to read.
func (p *Play) give(parameters any) {
	if holdsSecret(parameters, true) {
		p.secretive.Store(true)
	}
	var secrets []string
	plain := map[string]bool{}
	secret.Walk(parameters, func(part secret.Part) bool {
		switch v, field := part.Value, part.Field; {
		case part.Key, !field.IsExported() && (!field.Anonymous || v.Kind() != reflect.Struct):
			return false
		case v.Type() == reflect.TypeFor[sh.Secret]():
			secrets = append(secrets, v.Interface().(sh.Secret).Reveal())
			return false
		case v.Kind() == reflect.String:
			plain[v.String()] = true
		}
		return true
	})
	for _, s := range secrets {
		if plain[s] {
			p.held().Exempt(s)
		} else {
			p.given.Add(s)
		}
	}
}

// giveRecipe records all secrets of a recipe, also those that are not parameters.
func (p *Play) giveRecipe(r Recipe) {
	p.give(r)
	if _, later := r.(bound); !later { // it has yet to get its parameters
		p.held().Search(r)
	}
}

func (p *Play) held() *held.Finder { return held.Of(p.Context()) }

// maskFaults returns the play's errors with its secrets masked, because an
// error may quote its input.
func (p *Play) maskFaults() error {
	var known secret.Set
	known.Add(secret.Convert(slices.Concat(p.KnownSecrets(), p.Concealed()), sh.Secret.Reveal)...)
	known.Add(p.held().Secrets()...)
	for i, err := range p.faults.Errors {
		p.faults.Errors[i] = known.MaskError(err)
	}
	return p.faults
}
