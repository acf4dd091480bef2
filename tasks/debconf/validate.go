package debconf

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// types lists the types that debconf-set-selections(1) accepts; it skips
// others.
var types = []string{"string", "boolean", "select", "multiselect", "note", "text", "title", "password"}

var (
	packageName = lazyregexp.New(`^[a-z0-9][a-z0-9+.-]+$`)
	question    = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9+._/-]*$`)
)

// Validate rejects missing and duplicate answers, and values that debconf would
// misread.
func (a Answers) Validate() error {
	if !packageName().MatchString(a.Package) {
		return fmt.Errorf("debconf: %q is not a valid package name", a.Package)
	}
	if len(a.Answers) == 0 {
		return errors.New("debconf: there are no answers")
	}
	asked := make(map[string]bool)
	for _, answer := range a.Answers {
		if asked[answer.Question] {
			return fmt.Errorf("debconf: there are two answers to %s", answer.Question)
		}
		asked[answer.Question] = true
		if err := answer.check(); err != nil {
			return fmt.Errorf("debconf: %s: %w", answer.Question, err)
		}
	}
	return nil
}

func (a Answer) check() error {
	switch text := a.text(); {
	case !question().MatchString(a.Question):
		return errors.New("invalid question name")
	case !slices.Contains(types, a.kind()):
		return fmt.Errorf("unknown type %q: want one of %s", a.Type, strings.Join(types, ", "))
	case a.Value != "" && !a.Secret.IsZero():
		return errors.New("set either Value or Secret, not both")
	case strings.ContainsAny(text, "\n\r\x00"):
		return errors.New("the answer is more than one line")
	case strings.HasSuffix(text, `\`):
		return errors.New("the answer ends in a backslash, which debconf treats as a line continuation")
	case a.kind() == "boolean" && text != "true" && text != "false":
		return errors.New("the answer is neither true nor false")
	}
	return nil
}

// kind returns the type.
func (a Answer) kind() string {
	switch {
	case a.Type != "":
		return a.Type
	case !a.Secret.IsZero():
		return "password"
	}
	return "string"
}

// text returns the value, secret or not.
func (a Answer) text() string { return a.Value + a.Secret.Reveal() }
