package pam

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// rule is a line of a file in pam.d(5). Without a Type it is only its Text.
type rule struct {
	Type, Control, Module string
	Arguments, Comment    []string
	Text                  string
}

var (
	ruleForm     = lazyregexp.New(`^\s*(-?(?:auth|account|session|password))\s+(\[[^\]]*\]|\S+)\s+(\S+)(.*)$`)
	argument     = lazyregexp.New(`\[(?:\\\]|[^\]\n])*\]|\S+`)
	validControl = lazyregexp.New(`^(required|requisite|sufficient|optional|include|substack|definitive|\[([a-z_]+=(ignore|bad|die|ok|done|reset|\d+) ?)+\])$`)
)

// control normalizes the spaces in a control.
func control(text string) string {
	inner, bracketed := strings.CutPrefix(text, "[")
	if !bracketed {
		return text
	}
	return "[" + strings.ReplaceAll(strings.Join(strings.Fields(strings.TrimSuffix(inner, "]")), " "), " = ", "=") + "]"
}

func parseRules(text string) (rules []rule) {
	for _, line := range textfile.Lines(text) {
		m := ruleForm().FindStringSubmatch(line)
		if m == nil {
			rules = append(rules, rule{Text: line})
			continue
		}
		// A new argument must go before a comment, or it would have no effect.
		r := rule{Type: m[1], Control: control(m[2]), Module: m[3], Arguments: argument().FindAllString(m[4], -1)}
		if i := slices.IndexFunc(r.Arguments, func(a string) bool { return a[0] == '#' }); i >= 0 {
			r.Arguments, r.Comment = r.Arguments[:i], r.Arguments[i:]
		}
		rules = append(rules, r)
	}
	return rules
}

func (r rule) String() string {
	if r.Type == "" {
		return r.Text
	}
	return fmt.Sprintf("%-11s%s", r.Type, strings.Join(slices.Concat([]string{r.Control, r.Module}, r.Arguments, r.Comment), " "))
}

func (r rule) matches(other rule) bool {
	return r.Type == other.Type && r.Control == other.Control && r.Module == other.Module
}

// remark reports whether the line is blank or a comment.
func (r rule) remark() bool {
	text := strings.TrimSpace(r.Text)
	return r.Type == "" && (text == "" || text[0] == '#')
}
