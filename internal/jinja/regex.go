package jinja

import (
	"regexp"
	"strings"
	"unicode/utf8"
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
func compile(pattern any, subject string, ignoreCase, multiline bool) *regexp.Regexp {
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
	return re
}

// matches returns the positions of all matches and their groups. Unlike Go, Python also
// finds an empty match right after another match.
func matches(re *regexp.Regexp, s string) (all [][]int) {
	reserve(int64(len(s)), valueBytes*(1+re.NumSubexp()))
	found := re.FindAllStringSubmatchIndex(s, -1)
	longest := longestAt(re, s)
	for i, m := range found {
		all = append(all, m)
		end := m[1]
		if i+1 < len(found) && found[i+1][0] == end {
			continue
		}
		switch next := longest(end); {
		case next == nil:
		case next[1] > end:
			panic(failf("a regular expression that prefers an empty match to a longer one is not supported"))
		case m[0] < end:
			all = append(all, next)
		}
	}
	return all
}

// longestAt returns a function that finds the longest match that starts at an offset.
func longestAt(re *regexp.Regexp, s string) func(int) []int {
	first := compile(`\A(?:`+re.String()+`)`, "", false, false)
	later := compile(`\A(?s:.)(?:`+re.String()+`)`, "", false, false) // ^ and \b look at the previous character
	first.Longest()
	later.Longest()
	return func(at int) []int {
		if at == 0 {
			return first.FindStringSubmatchIndex(s)
		}
		_, size := utf8.DecodeLastRuneInString(s[:at])
		m := later.FindStringSubmatchIndex(s[at-size:])
		for i := range m {
			if m[i] >= 0 {
				m[i] = max(at, m[i]+at-size)
			}
		}
		return m
	}
}

// group returns the text of a group, or fallback if it did not take part in the match.
func group(s string, match []int, i int, fallback any) any {
	if match[2*i] < 0 {
		return fallback
	}
	return s[match[2*i]:match[2*i+1]]
}

// groupIndex resolves \1 or \g<name>.
func groupIndex(re *regexp.Regexp, reference string) int {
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
	re := compile(pattern, s, c.flag("ignorecase"), c.flag("multiline"))
	var out strings.Builder
	done := 0
	for _, m := range matches(re, s) {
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
	re := compile(pattern, s, c.flag("ignorecase"), c.flag("multiline"))
	m := re.FindStringSubmatchIndex(s)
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
	re := compile(pattern, s, c.flag("ignorecase"), multiline)
	return mapped(matches(re, s), func(m []int) any {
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
