package recipes

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Decode is like [inventory.Host.Decode], and also masks the decoded secrets in
// all output of the run, even if the role embeds them in other text. It has a
// value receiver, like the method that it shadows.
func (h Host) Decode(variable string, into any) error {
	err := h.Host.Decode(variable, into)
	if h.play != nil {
		h.play.give(into)
	}
	return err
}

// give records the secrets in a recipe's parameters. It skips a secret that
// equals a plain parameter, such as the password "admin" of the user "admin":
// masking it would hide nothing and make the output harder to read.
func (p *Play) give(parameters any) {
	if holdsSecret(parameters, true) {
		p.secretive.Store(true)
	}
	var secrets []sh.Secret
	plain := map[string]bool{}
	secretsIn(reflect.ValueOf(parameters), map[uintptr]bool{}, func(s sh.Secret) { secrets = append(secrets, s) }, func(text string) { plain[text] = true })
	for _, secret := range secrets {
		if !plain[secret.Reveal()] {
			p.given.keep(secret)
		}
	}
}

// secretsIn walks the exported fields of v, calling found for each non-empty
// secret and plain for each string. It follows each pointer once, since v may
// be cyclic.
func secretsIn(v reflect.Value, followed map[uintptr]bool, found func(sh.Secret), plain func(string)) {
	switch v.Kind() {
	case reflect.Interface:
		secretsIn(v.Elem(), followed, found, plain)
	case reflect.Pointer:
		if !v.IsNil() && !followed[v.Pointer()] {
			followed[v.Pointer()] = true
			secretsIn(v.Elem(), followed, found, plain)
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[sh.Secret]() {
			if s := v.Interface().(sh.Secret); !s.IsZero() {
				found(s)
			}
			return
		}
		for field, value := range v.Fields() {
			if field.IsExported() || field.Anonymous && value.Kind() == reflect.Struct {
				secretsIn(value, followed, found, plain)
			}
		}
	case reflect.String:
		plain(v.String())
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			secretsIn(v.Index(i), followed, found, plain)
		}
	case reflect.Map:
		for i := v.MapRange(); i.Next(); {
			secretsIn(i.Value(), followed, found, plain)
		}
	}
}

// maskFaults returns the play's errors with its secrets masked, because an
// error may quote its input.
func (p *Play) maskFaults() error {
	var values []string
	for _, secret := range p.HandedOut() {
		for line := range strings.Lines(secret.Reveal()) {
			if line = strings.TrimSpace(line); len(line) >= shortest {
				quoted := strconv.Quote(line)
				values = append(values, line, quoted[1:len(quoted)-1])
			}
		}
	}
	slices.SortFunc(values, func(a, b string) int { return cmp.Compare(len(b), len(a)) }) // longest first: one may be a prefix of another
	pairs := []string{sh.Masked, sh.Masked}                                               // keep existing placeholders intact, even if a secret is "secret"
	for _, value := range values {
		pairs = append(pairs, value, sh.Masked)
	}
	mask := strings.NewReplacer(pairs...)
	for i, err := range p.faults.Errors {
		if text := err.Error(); mask.Replace(text) != text {
			p.faults.Errors[i] = &maskedError{mask.Replace(text), err}
		}
	}
	return p.faults
}

// shortest is the minimum length in bytes of a masked secret, as in the runner.
const shortest = 4

type maskedError struct {
	text string
	err  error
}

func (e *maskedError) Error() string { return e.text }
func (e *maskedError) Unwrap() error { return e.err }
