package program

import (
	"errors"
	"fmt"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/text/stable"
)

// Result is how a step has turned out; recipes.Result documents the fields.
type Result struct {
	Changed, Skipped bool
	Err              error
	Status           int
	Stdout, Stderr   string
	Cut              bool // an output is only its beginning
}

const resultOf = "result of "

// ResultName returns a [Step.Name]. Place must be unique among the host's steps in the play.
func ResultName(title, place string) string { return resultOf + title + " (" + place + ")" }

// IsResult reports whether a fact is the result of a step. A play that depends on one is
// built again once it is known, as for any other fact.
func IsResult(fact string) bool { return strings.HasPrefix(fact, resultOf) }

const cutSuffix = " cut"

// The facts of a step that the run leaves out. They parse as skipped.
const (
	OutsideLimit = `false true 0 "" "" "" limit`
	FilteredOut  = `false true 0 "" "" "" filter`
)

// Fact returns the result as the text of a fact. Of Err, it keeps only the message. Hosts store a digest of the facts.
func (r Result) Fact() string {
	message := ""
	if r.Err != nil {
		message = r.Err.Error()
	}
	fact := fmt.Sprintf("%t %t %d %s %s %s", r.Changed, r.Skipped, r.Status, stable.Quote(r.Stdout), stable.Quote(r.Stderr), stable.Quote(message))
	if r.Cut {
		fact += cutSuffix
	}
	return fact
}

// ParseResult is the inverse of [Result.Fact].
func ParseResult(fact string) (r Result, err error) {
	var message string
	if _, err := fmt.Sscanf(fact, "%t %t %d %q %q %q", &r.Changed, &r.Skipped, &r.Status, &r.Stdout, &r.Stderr, &message); err != nil {
		return Result{}, fmt.Errorf("not the result of a task: %w", err)
	}
	r.Cut = strings.HasSuffix(fact, cutSuffix)
	if message != "" {
		r.Err = errors.New(message)
	}
	return r, nil
}

// OtherOutput makes an output of the same form, to find out whether a function compares it with something.
type OtherOutput func(string) string

// ComparedWithOutput is for a function that adds some lines in one build, and lacks them in another. It returns
// the values of those that depend on a comparison of its result with a local file. Each argument calls the
// function of one build with another output.
func ComparedWithOutput(adding, lacking func(OtherOutput) stepid.Values) stepid.Values {
	allDigits := func(digit rune) OtherOutput {
		return func(output string) string {
			return strings.Map(func(r rune) rune {
				if unicode.IsDigit(r) {
					return digit
				}
				return r
			}, output)
		}
	}
	low, high := allDigits('0'), allDigits('9') // as for a version
	found := lacking(func(output string) string { return "1" + output })
	found = found.With(lacking(low).OutsideLinesOf(adding(high)))
	return found.With(lacking(high).OutsideLinesOf(adding(low)))
}
