package lookup

import (
	"cmp"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

func env(c Context, term string, o *options) ([]any, error) {
	name, _, _ := strings.Cut(strings.TrimSpace(term), " ")
	text, set, err := c.ControlNode().LookupEnv(name)
	if err != nil {
		return nil, err
	}
	if fallback := o.given["default"]; !set && fallback != nil {
		return []any{fallback}, unusable(fallback)
	}
	if c.ControlNode().IsSecretEnv(name) {
		c.Conceal(text)
	}
	return []any{text}, nil
}

func variable(c Context, name string, o *options) ([]any, error) {
	v, found, err := c.Var(name)
	if err == nil && !found {
		v = jinja.Undefined{Reason: "'" + name + "' is undefined"}
	}
	err = cmp.Or(err, unusable(v))
	if fallback := o.given["default"]; fallback != nil && isUndefined(err) {
		return []any{fallback}, unusable(fallback)
	}
	return []any{v}, err
}

func varnames(c Context, pattern string, _ *options) (all []any, err error) {
	re, err := pyregexp.Compile(pattern, 0)
	if err != nil {
		return nil, err
	}
	for _, name := range c.VarNames(requiredText(pattern)) {
		if m, err := re.Search(name); err != nil {
			return nil, err
		} else if m != nil {
			all = append(all, name)
		}
	}
	return all, nil
}

// leadingName finds the literal text at the start of a pattern, and a quantifier after it.
var leadingName = lazyregexp.New(`^\^?(?:\.[*+])?(\w+)([?*{]?)`)

// requiredText returns text that each match of a pattern contains, so that few of thousands of
// names need to be searched.
func requiredText(pattern string) string {
	m := leadingName().FindStringSubmatch(pattern)
	if m == nil || strings.Contains(pattern, "|") || strings.Contains(pattern, "(?") {
		return ""
	}
	return m[1][:len(m[1])-len(m[2])]
}

func hostnames(c Context, terms []any, _ *options) ([]any, error) {
	var patterns []string
	for _, term := range spread(terms) {
		pattern, err := asText(term)
		if err != nil {
			return nil, err
		}
		patterns = append(patterns, pattern)
	}
	names, err := c.Hosts(strings.Join(patterns, ","))
	return listOf(names), err
}
