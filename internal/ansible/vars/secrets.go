package vars

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// secrets holds the encrypted values that a run has read, the passwords that it has generated, and what filters
// have made of them.
type secrets struct {
	tell func(string, secret.Kind)

	mu       sync.RWMutex
	kinds    map[string]secret.Kind
	long     secret.Index
	declared []byte // the long ones of that kind, joined
}

const longSecret = secret.Distinct

func (s *secrets) kindOf(text string) (_ secret.Kind, is bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	k, is := s.kinds[text]
	return k, is
}

func (s *secrets) isPrintable(text string) bool {
	k, _ := s.kindOf(text)
	return k.Printable()
}

// hasPart reports whether a text is part of a declared secret, as a slice of that is.
func (s *secrets) hasPart(text string) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return bytes.Contains(s.declared, []byte(text))
}

func (s *secrets) add(text string) { s.addAs(text, secret.Declared) }

// addAs adds a secret. One that is declared stays so.
func (s *secrets) addAs(text string, k secret.Kind) {
	if was, is := s.kindOf(text); is && was >= k || text == "" {
		return
	}
	s.tell(text, k) // first, since others skip what the set has
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.kinds == nil {
		s.kinds = map[string]secret.Kind{}
	}
	s.kinds[text] = max(s.kinds[text], k)
	if len(text) < longSecret {
		return
	}
	s.long.Add(text)
	if k == secret.Declared {
		s.declared = append(append(s.declared, text...), 0)
	}
}

// tell passes a secret on to whoever masks it.
func (r *Run) tell(text string, k secret.Kind) {
	switch o := &r.options; {
	case k != secret.Declared && o.Infer != nil:
		o.Infer(text, k)
	case k.Certain() && o.Conceal != nil:
		o.Conceal(text)
	}
}

func (r *Run) addGenerated(password string) {
	r.generated.set(password, true)
	r.secrets.addAs(password, secret.Generated)
}

// noteSlice remembers a slice of a declared secret. That is not masked by itself, but a value with a secret's
// name that is made of it is not printable.
func (r *Run) noteSlice(from string, result any) {
	declared := withoutPrintable(r.secrets.within(from), r.secrets.isPrintable)
	r.sliced.deriveAs(secret.Declared, declared, from, nil, result)
	r.sliced.derive(from, nil, result)
}

// holdsSlice reports whether a text is part of a declared secret, or is made of a slice of one.
func (r *Run) holdsSlice(text string) bool {
	return r.secrets.hasPart(text) || r.sliced.hasPart(text) || len(r.sliced.within(text)) > 0
}

// holdsStrict reports whether a text has a secret that is not printable.
func (r *Run) holdsStrict(text string) bool {
	o := r.Origin(text)
	return len(o.Secrets)+len(o.Inferred) > 0
}

// Generated returns the passwords in a text that a lookup has made.
func (r *Run) Generated(text string) []string {
	return slices.DeleteFunc(r.secrets.within(text), func(found string) bool {
		is, _ := r.generated.get(found)
		return !is
	})
}

// withoutPrintable returns the other secrets of a list, which it does not modify.
func withoutPrintable(found []string, isPrintable func(string) bool) []string {
	if !slices.ContainsFunc(found, isPrintable) {
		return found
	}
	return slices.DeleteFunc(slices.Clone(found), isPrintable)
}

// addSealed adds the values of a variable from an encrypted file.
func (s *secrets) addSealed(name string, n value.Node) {
	if !n.IsSealed(name) {
		return
	}
	if n.Kind > value.Boolean && n.Kind < value.Vault && !isWhole(n.Text) {
		s.add(n.Text)
	}
	for _, item := range n.Items {
		s.addSealed(name, item)
	}
	for _, e := range n.Pairs {
		s.addSealed(name, e.Value)
	}
}

// derive conceals the result of a filter or a method whose subject holds a secret, unless the
// secret is still there to be masked, or the result is one of the arguments or a public part.
func (s *secrets) derive(from string, args []any, result any) {
	found := s.within(from)
	strict := withoutPrintable(found, s.isPrintable)
	s.deriveAs(secret.Declared, strict, from, args, result)
	if len(strict) < len(found) {
		s.deriveAs(secret.Generated, found, from, args, result)
	}
}

func (s *secrets) deriveAs(k secret.Kind, found []string, from string, args []any, result any) {
	if len(found) == 0 {
		return
	}
	public := from
	for _, secret := range found {
		public = strings.ReplaceAll(public, secret, "\x00")
	}
	given := map[string]bool{}
	eachScalar(args, 0, func(text string, _ bool) { given[text] = true })
	eachScalar(result, 0, func(text string, isText bool) {
		switch {
		case given[text] || isPublic(text, public) || !isText && !strings.Contains(from, text):
		case len(text) < longSecret && strings.Contains(from, text): // masking it would garble all output, and so reveal it
		case slices.ContainsFunc(found, func(secret string) bool { return !strings.Contains(text, secret) }):
			s.addAs(text, k)
		}
	})
}

// isPublic reports whether all words of a text are in another. A parser may have changed the
// white space between them.
func isPublic(text, public string) bool {
	for word := range strings.FieldsSeq(text) {
		if !strings.Contains(public, word) {
			return false
		}
	}
	return true
}

// eachScalar calls f for the texts and numbers in a value. As in an encrypted file, keys are not secret.
func eachScalar(v any, depth int, f func(text string, isText bool)) {
	if text, ok := asText(v); ok {
		f(text, true)
		return
	}
	items, _ := jinja.List(v)
	switch v := v.(type) {
	case int64, float64, jinja.BigInt:
		f(fmt.Sprint(v), false)
	case *jinja.Dict:
		for _, item := range v.All {
			items = append(items, item)
		}
	}
	for i := 0; i < len(items) && depth < value.MaxDepth; i++ {
		eachScalar(items[i], depth+1, f)
	}
}

// hidden reports whether the task has no_log, or may have.
func (v *View) hidden() bool {
	keyword := v.root.scope.NoLog
	if keyword == nil {
		return false
	}
	silent := v.root.fresh()
	silent.quiet, silent.ahead = true, true
	text, err := silent.Text(*keyword)
	on, ok := value.ParseBool(text)
	return err != nil || on || !ok && text != ""
}

// within returns the secrets in a text.
func (s *secrets) within(text string) []string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if k, is := s.kinds[text]; k == secret.Declared || is && len(text) < longSecret { // a generated one may hold a declared one
		return []string{text}
	}
	return s.long.Within(text)
}
