package jinja

import (
	"regexp"
	"strings"
)

var (
	otherMeaning = regexp.MustCompile(`\{,\d*\}|\[:\^?[a-z]+:\]|[*?|]\)[*+]`)
	asciiClass   = regexp.MustCompile(`\\[bBdDsSwW]`)
	beyondASCII  = regexp.MustCompile(`[^\t\n\f\r -~]`)
	groupSyntax  = regexp.MustCompile(`(?s)\\(?:g<(\w+)>|([1-9]\d*)|.?)`)
	special      = regexp.MustCompile(`[()\[\]{}?*+\-|^$\\.&~# \t\n\r\v\f]`)
)

// compile compiles a Python regular expression. It fails if Go's engine could treat the
// subject differently.
func (b *Budget) compile(pattern any, subject string, ignoreCase, multiline bool) metered {
	source := as[string](pattern)
	if ignoreCase {
		source = "(?i)" + source
	}
	if multiline {
		source = "(?m)" + source
	}
	re, err := regexp.Compile(source)
	switch {
	case err != nil:
		panic(failf("the regular expression is invalid, or uses lookaround or backreferences, which are not supported"))
	case otherMeaning.MatchString(source):
		panic(failf("{,n}, [:class:] and repeated groups that may be empty are not supported"))
	case asciiClass.MatchString(source) && beyondASCII.MatchString(subject):
		panic(failf(`\b, \d, \s and \w are only supported for ASCII text`))
	case strings.Contains(source, "$") && strings.HasSuffix(subject, "\n") && !strings.HasPrefix(source, "(?m)"):
		panic(failf("$ is not supported for text that ends with a newline; trim it first"))
	}
	return b.meter(re)
}

// group returns the text of a group, or fallback if it did not take part in the match.
func group(s string, match []int, i int, fallback any) any {
	if match[2*i] < 0 {
		return fallback
	}
	return s[match[2*i]:match[2*i+1]]
}

// groupIndex resolves \1 or \g<name>.
func groupIndex(re metered, reference string) int {
	if m := groupSyntax.FindStringSubmatch(reference); m != nil {
		if i, ok := integerOrText(m[1] + m[2]).(int64); ok && i <= int64(re.NumSubexp()) {
			return int(i)
		}
		if i := re.SubexpIndex(m[1]); i >= 0 {
			return i
		}
	}
	panic(failf("a backslash does not refer to a group"))
}

func regexReplace(s string, c *call) string {
	pattern, replacement := c.required("pattern"), as[string](c.optional("replacement", ""))
	re := c.env.Budget.compile(pattern, s, c.flag("ignorecase"), c.flag("multiline"))
	var out strings.Builder
	done := 0
	for _, m := range re.matches(s) {
		reserve(int64(out.Len())+int64(strings.Count(replacement, `\`))*int64(m[1]-m[0]), 1)
		out.WriteString(s[done:m[0]])
		out.WriteString(groupSyntax.ReplaceAllStringFunc(replacement, func(escape string) string {
			if len(escape) == 2 && strings.Contains(`\abfnrtv.-/$`, escape[1:]) {
				return unescape(escape)
			}
			return str(group(s, m, groupIndex(re, escape), ""))
		}))
		done = m[1]
	}
	return out.String() + s[done:]
}

func regexSearch(s string, c *call) any {
	pattern, groups := c.required("regex"), c.rest()
	re := c.env.Budget.compile(pattern, s, c.flag("ignorecase"), c.flag("multiline"))
	m := re.find(s)
	switch {
	case m == nil:
		return nil
	case len(groups) == 0:
		return group(s, m, 0, nil)
	}
	return mapped(groups, func(g any) any { return group(s, m, groupIndex(re, as[string](g)), nil) })
}

func regexFindAll(s string, c *call) []any {
	pattern, multiline := c.required("regex"), c.flag("multiline")
	re := c.env.Budget.compile(pattern, s, c.flag("ignorecase"), multiline)
	return mapped(re.matches(s), func(m []int) any {
		if re.NumSubexp() < 2 {
			return group(s, m, re.NumSubexp(), "")
		}
		groups := make(Tuple, re.NumSubexp())
		for i := range groups {
			groups[i] = group(s, m, i+1, "")
		}
		return groups
	})
}
