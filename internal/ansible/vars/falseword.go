package vars

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
)

// Up to 2.18, set_fact made a boolean of the text "no" or "false", even if that was quoted or came from a
// template. Later releases keep the text, which is true, and refuse it as a whole condition. So "when: x" has
// only ever been false. "when: not x" follows the later releases. Each is right by itself, but of two such tasks
// neither would run, so the second one fails.

var logicalOperators = lazyregexp.New(`\b(?:and|or|not(?:\s+in)?)\b|$`)

// falseWord returns the text that set_fact has given a variable if that is "no" or "false", or else "".
func (v *View) falseWord(name string) string {
	set, _ := v.state.Set(name)
	text, _ := set.(string)
	if strings.EqualFold(text, "no") || strings.EqualFold(text, "false") {
		return text
	}
	return ""
}

// setToFalse reports whether the value of a condition is such a word.
func (v *View) setToFalse(condition value.Node, got any) bool {
	text, _ := got.(string)
	return text != "" && slices.ContainsFunc(wordscan.Words(condition.Text), func(name string) bool {
		return v.falseWord(name) == text
	})
}

// wordUse says that a condition of a host has taken the word in a variable for true, or for false.
type wordUse struct {
	host, variable string
	asTrue         bool
}

// checkFalseWords warns if a condition has its result only because such a word counts as true. It returns an
// error if the host's conditions have taken one word for both true and false.
func (v *View) checkFalseWords(condition value.Node, got any, holds bool) error {
	text, _ := got.(string)
	for name := range strings.FieldsFuncSeq(condition.Text, surroundsOperand) {
		word := v.falseWord(name)
		asTrue := word != text
		if word == "" || asTrue && !v.dependsOnWord(condition, name, holds) {
			continue
		}
		const problem = "set_fact has given %s a text that is false in Ansible 2.18, and true in later releases; write %[1]s | bool, or pass --legacy-values"
		if contradicts, _ := v.run.wordUses.get(wordUse{v.host.Name, name, !asTrue}); contradicts {
			return fmt.Errorf(problem, name)
		}
		if !v.quiet {
			v.run.wordUses.set(wordUse{v.host.Name, name, asTrue}, true)
		}
		if asTrue {
			v.warn(warning.AnsibleVersion, condition.Place, problem, name)
		}
	}
	return nil
}

// dependsOnWord reports whether a condition would have the other result if the word in a variable were false.
func (v *View) dependsOnWord(condition value.Node, name string, holds bool) bool {
	earlier := condition
	earlier.Text = withFalseOperand(condition.Text, name)
	if earlier.Text == condition.Text {
		return false
	}
	silent := v.fresh()
	silent.quiet = true
	silent.ahead = true
	effective, _ := silent.variable(name) // -e may override it
	got, err := silent.expression(earlier)
	if err != nil || effective != v.falseWord(name) {
		return false
	}
	held, err := jinja.Truth(got)
	return err == nil && holds != (held && !v.setToFalse(earlier, got))
}

func surroundsOperand(r rune) bool { return unicode.IsSpace(r) || r == '(' || r == ')' }

// withFalseOperand replaces a variable by false wherever it stands alone between logical operators.
func withFalseOperand(condition, name string) string {
	var out strings.Builder
	start := 0
	for _, operator := range logicalOperators().FindAllStringIndex(condition, -1) {
		operand := condition[start:operator[0]]
		word := condition[operator[0]:operator[1]]
		compared := strings.HasSuffix(word, "in") || strings.HasSuffix(condition[:start], "in")
		if !compared && strings.TrimFunc(operand, surroundsOperand) == name {
			operand = strings.Replace(operand, name, "false", 1)
		}
		out.WriteString(operand + word)
		start = operator[1]
	}
	return out.String()
}
