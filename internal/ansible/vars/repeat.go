package vars

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/lookup"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// repeater returns [Scope.Repeat] for a template at some place, or nil.
func (v *View) repeater(at value.Place) func(string, func() (any, error)) (any, error) {
	if v.run.analysis != nil {
		return func(string, func() (any, error)) (any, error) {
			return nil, jinja.Unknown{Cause: "the clock or a random number"}
		}
	}
	repeat := v.root.scope.Repeat
	if repeat == nil || v.login {
		return nil
	}
	return func(name string, compute func() (any, error)) (any, error) { return repeat(name, at, compute) }
}

// repeatsLookup reports whether a lookup's answer has to be the one that a plan was made with.
func (v *View) repeatsLookup(q request) bool {
	if q.bridged {
		return v.repeater(q.at) != nil && strings.Contains(q.plugin, "random")
	}
	return v.repeater(q.at) != nil && lookup.Varies(q.plugin, q.terms)
}

// repeatedLookup runs a lookup, unless a plan has its answer. What it has concealed is concealed again.
func (v *View) repeatedLookup(q request) ([]any, error) {
	terms, _ := jinja.String([]any{q.terms, q.options}) // the lookup reports what cannot be printed
	got, err := v.repeater(q.at)(fmt.Sprintf("%s %x", q.plugin, sha256.Sum256([]byte(terms))), func() (any, error) {
		s := &surroundings{View: v}
		found, err := s.answer(q)
		for _, item := range found {
			if text, _ := asText(item); makesPasswords().MatchString(q.plugin+terms) && len(text) >= longSecret {
				s.Generated(text, terms)
			}
		}
		return []any{found, append(s.concealed, s.generated...)}, err
	})
	if err != nil {
		return nil, err
	}
	parts := got.([]any)
	for _, password := range parts[1].([]any) { // one that is not printable has come back as such
		v.run.addGenerated(password.(string))
	}
	return parts[0].([]any), nil
}

var makesPasswords = lazyregexp.New(`random_string|pwgen|openssl`)
