package vars

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// Up to 2.18, set_fact made a boolean of the text "no" or "false", even if that was quoted or came from a
// template. Later releases keep the text, which is true, and refuse it as a whole condition. So "when: x" has
// only ever been false. If "when: not x" followed the later releases, neither task would run, so it fails.

var (
	identifiers      = lazyregexp.New(`\w+`)
	logicalOperators = lazyregexp.New(`\b(?:and|or|not(?:\s+in)?)\b|$`)
)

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
	return text != "" && slices.ContainsFunc(identifiers().FindAllString(condition.Text, -1), func(name string) bool {
		return v.falseWord(name) == text
	})
}

// checkFalseWords returns an error if a condition has its result only because such a word counts as true.
func (v *View) checkFalseWords(condition value.Node, holds bool) error {
	for name := range strings.FieldsFuncSeq(condition.Text, surroundsOperand) {
		word := v.falseWord(name)
		if word == "" {
			continue
		}
		earlier := condition
		earlier.Text = withFalseOperand(condition.Text, name)
		if earlier.Text == condition.Text {
			continue
		}
		silent := v.fresh()
		silent.quiet = true
		silent.ahead = true
		effective, _ := silent.variable(name) // -e may override it
		got, err := silent.expression(earlier)
		if err != nil || effective != word {
			continue
		}
		held, err := jinja.Truth(got)
		if err == nil && holds != (held && !v.setToFalse(earlier, got)) {
			return fmt.Errorf("set_fact has given %s a text that is false in Ansible 2.18, and true in later releases; write %[1]s | bool, or pass --legacy-values", name)
		}
	}
	return nil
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
