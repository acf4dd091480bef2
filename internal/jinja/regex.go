package jinja

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
)

func regexFilters() map[string]filterFunc {
	return map[string]filterFunc{
		"regex_replace": regexReplace, "regex_search": regexSearch, "regex_findall": regexFindAll, "regex_escape": regexEscape,
	}
}

func regexTests() map[string]testFunc {
	test := func(how string) testFunc {
		return func(v any, c *call) bool {
			re, how := c.compile(c.required("pattern"), c.flag("ignorecase"), c.flag("multiline")), how
			if how == "" {
				how = c.text("match_type", "search")
			}
			find := map[string]func(string) (*pyregexp.Match, error){"match": re.Match, "search": re.Search, "fullmatch": re.FullMatch}[how]
			if find == nil {
				panic(failf("match_type takes match, search or fullmatch"))
			}
			return must(find(str(v))) != nil
		}
	}
	return map[string]testFunc{"match": test("match"), "search": test("search"), "regex": test("")}
}

type compiled struct {
	re    *pyregexp.Regexp
	flags pyregexp.Flags
}

// compile remembers the last pattern, which select and map apply to each item.
func (c *call) compile(pattern any, ignoreCase, multiline bool) *pyregexp.Regexp {
	var flags pyregexp.Flags
	if ignoreCase {
		flags |= pyregexp.IgnoreCase
	}
	if multiline {
		flags |= pyregexp.Multiline
	}
	last := &c.env.pattern
	if source := as[string](pattern); last.re == nil || last.re.String() != source || last.flags != flags {
		*last = compiled{must(pyregexp.Compile(source, flags)), flags}
	}
	return last.re
}

func regexReplace(v any, c *call) any {
	pattern, replacement := c.optional("pattern", ""), as[string](c.optional("replacement", ""))
	re := c.compile(pattern, c.flag("ignorecase"), c.flag("multiline"))
	template, most, exactly := must(re.Template(replacement)), c.number("count", 0), c.number("mandatory_count", 0)
	var size int64
	text, replaced, err := re.SubFunc(func(m *pyregexp.Match) string {
		reserve(int64(len(template)-1), len(m.Group(0)))
		piece := template.Expand(m)
		size += int64(len(piece))
		reserve(size, 1)
		c.env.Budget.labor(1)
		return piece
	}, str(v), int(most))
	check(err)
	if exactly != 0 && int64(replaced) != exactly {
		panic(failf("it replaced %d matches, but mandatory_count is %d", replaced, exactly))
	}
	return text
}

func regexSearch(v any, c *call) any {
	pattern, references := c.required("regex"), c.rest()
	re := c.compile(pattern, c.flag("ignorecase"), c.flag("multiline"))
	m := must(re.Search(str(v)))
	switch {
	case m == nil:
		return nil
	case len(references) == 0:
		return m.Group(0)
	}
	return mapped(references, func(reference any) any {
		if i := groupIndex(re, as[string](reference)); m.Has(i) {
			return m.Group(i)
		}
		return nil
	})
}

// groupIndex resolves \1 or \g<name>.
func groupIndex(re *pyregexp.Regexp, reference string) int {
	if name, ok := strings.CutPrefix(reference, `\`); ok {
		name = strings.TrimSuffix(strings.TrimPrefix(name, "g<"), ">")
		if i, err := strconv.Atoi(name); err == nil && i >= 0 && i <= re.Groups() {
			return i
		}
		if i, ok := re.GroupIndex(name); ok {
			return i
		}
	}
	panic(failf(`an argument does not refer to a group, as \1 and \g<name> do`))
}

func regexFindAll(v any, c *call) any {
	pattern, multiline := c.required("regex"), c.flag("multiline")
	re, all := c.compile(pattern, c.flag("ignorecase"), multiline), []any{}
	for m, err := range re.All(str(v)) {
		check(err)
		reserve(int64(len(all)), (1+re.Groups())*valueBytes)
		c.env.Budget.labor(1)
		if re.Groups() < 2 {
			all = append(all, m.Group(re.Groups()))
			continue
		}
		groups := make(Tuple, re.Groups())
		for i := range groups {
			groups[i] = m.Group(i + 1)
		}
		all = append(all, groups)
	}
	return all
}

func regexEscape(v any, c *call) any {
	switch c.text("re_type", "python") {
	case "python":
		return pyregexp.Escape(str(v))
	case "posix_basic":
		return strings.NewReplacer(`\`, `\\`, "[", `\[`, "]", `\]`, ".", `\.`, "^", `\^`, "$", `\$`, "*", `\*`).Replace(str(v))
	case "posix_extended":
		return regexp.QuoteMeta(str(v))
	}
	panic(failf("the re_type must be python, posix_basic or posix_extended"))
}
