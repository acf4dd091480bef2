package vars

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// secrets holds the encrypted values that a run has read, and what filters have made of them.
type secrets struct {
	conceal func(string) // may be nil

	mu   sync.RWMutex
	has  map[string]bool
	long secret.Index
}

const longSecret = secret.Distinct

func (s *secrets) is(text string) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.has[text]
}

func (s *secrets) add(text string) {
	if s.is(text) || text == "" {
		return
	}
	if s.conceal != nil { // first, since others skip what the set has
		s.conceal(text)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.has == nil {
		s.has = map[string]bool{}
	}
	s.has[text] = true
	if len(text) >= longSecret {
		s.long.Add(text)
	}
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
			s.add(text)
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
	if s.has[text] {
		return []string{text}
	}
	return s.long.Within(text)
}
