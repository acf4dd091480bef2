package jinja

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// textFilters change the case and the layout of text.
func textFilters() map[string]filterFunc {
	method := func(name string) filterFunc {
		return func(v any, c *call) any { return textMethod(name, str(v), c) }
	}
	return map[string]filterFunc{
		"string": onPrinted(func(s string) any { return Text(s) }),
		"lower":  method("lower"), "upper": method("upper"), "capitalize": method("capitalize"), "trim": method("strip"),
		"title": onPrinted(titleFilter),
		"split": func(v any, c *call) any { return textMethod("split", as[string](v), c) },
		"replace": func(v any, c *call) any {
			return replace(str(v), str(c.required("old")), str(c.required("new")), c.number("count", -1))
		},
		"format": formatFilter, "indent": indentFilter, "truncate": truncateFilter, "comment": commentFilter,
		"center":    func(v any, c *call) any { return justify("center", str(v), c.number("width", 80), " ") },
		"wordwrap":  wordWrap,
		"wordcount": onPrinted(func(s string) any { return int64(len(wordCharacters().FindAllString(s, -1))) }),
	}
}

var (
	wordCharacters = lazyregexp.New(`[\pL\pN_]+`)
	titleWord      = lazyregexp.New(`[^-\s({\[<]+`)
)

func titleFilter(s string) string {
	return titleWord().ReplaceAllStringFunc(s, func(word string) string {
		_, size := utf8.DecodeRuneInString(word)
		return upper(word[:size]) + lower(word[size:])
	})
}

func formatFilter(v any, c *call) any {
	if len(c.names) == 0 {
		return operate("%", str(v), Tuple(c.rest()))
	}
	named := &Dict{}
	for _, name := range c.names {
		named.set(name, c.keyword(name, nil))
	}
	return operate("%", str(v), named)
}

func repeatText(s string, times int64) string {
	reserve(times, len(s))
	return strings.Repeat(s, int(max(times, 0)))
}

// marginOf returns text as it is, and for a number that many spaces.
func marginOf(width any) string {
	if text, ok := plain(width).(string); ok {
		return text
	}
	return repeatText(" ", as[int64](numeric(width)))
}

func indentFilter(v any, c *call) any {
	all, margin := lines(as[string](v)+"\n"), marginOf(c.optional("width", int64(4)))
	first, blank := c.flag("first"), c.flag("blank")
	first = truth(c.keyword("indentfirst", first)) // its name before Jinja 3
	reserve(int64(len(margin)), len(all))
	for i, line := range all {
		if i == 0 && first || i > 0 && (blank || line != "") {
			all[i] = margin + line
		}
	}
	return strings.Join(all, "\n")
}

func truncateFilter(v any, c *call) any {
	text := []rune(as[string](v))
	length, killWords, end, leeway := c.number("length", 255), c.flag("killwords"), c.text("end", "..."), c.number("leeway", 5)
	keep := length - int64(utf8.RuneCountInString(end))
	if keep < 0 || leeway < 0 {
		panic(failf("the length is less than that of the end, or the leeway is negative"))
	}
	if int64(len(text))-leeway <= length {
		return string(text)
	}
	kept := string(text[:keep])
	if i := strings.LastIndexByte(kept, ' '); i >= 0 && !killWords {
		kept = kept[:i]
	}
	return kept + end
}

// commentStyles have the beginning, the decoration of each line, and the end.
var commentStyles = map[string][3]string{
	"plain": {"", "# ", ""}, "erlang": {"", "% ", ""}, "c": {"", "// ", ""}, "cblock": {"/*", " * ", " */"}, "xml": {"<!--", " - ", "-->"},
}

func commentFilter(v any, c *call) any {
	style, ok := commentStyles[c.text("style", "plain")]
	if !ok {
		panic(failf("unknown style; use plain, c, cblock, erlang or xml"))
	}
	newline, decoration := c.text("newline", "\n"), c.text("decoration", style[1])
	bare := strings.TrimRightFunc(decoration, unicode.IsSpace)
	times := func(name string) int64 { return as[int64](toInt(defined(c.keyword(name, int64(1))), nil)) }
	out := c.text("beginning", style[0])
	if out != "" {
		out += newline
	}
	if prefix, count := c.text("prefix", bare), times("prefix_count"); prefix == newline {
		out += repeatText(newline, count)
	} else if prefix != "" {
		out += repeatText(prefix+newline, count)
	}
	out += replace(decoration+replace(as[string](v), newline, newline+decoration, -1), decoration+newline, bare+newline, -1)
	out += repeatText(newline+c.text("postfix", bare), times("postfix_count"))
	if end := c.text("end", style[2]); end != "" {
		out += newline + end
	}
	return out
}

// wordWrap wraps each line as Python's textwrap does.
func wordWrap(v any, c *call) any {
	width, breakWords, newline := c.number("width", 79), truth(c.optional("break_long_words", true)), c.text("wrapstring", "\n")
	if width < 1 {
		panic(failf("the width must be positive"))
	}
	pattern, atHyphens := `\s+|\S+`, truth(c.optional("break_on_hyphens", true))
	if atHyphens {
		pattern = `\s+|\S*?(?:[^\W\d]{2}|[^\W\d]-[^\W\d])-(?=[^\W\d]-?[^\W\d])|\S+`
	}
	chunk := must(pyregexp.Compile(pattern, 0))
	return join(newline, mapped(lines(as[string](v)), func(line string) string {
		chunks := mapped(must(chunk.FindAll(line)), func(m *pyregexp.Match) []rune { return []rune(m.Group(0)) })
		return join(newline, fillLines(chunks, int(width), breakWords, atHyphens))
	}))
}

func fillLines(chunks [][]rune, width int, breakWords, atHyphens bool) (all []string) {
	for len(chunks) > 0 {
		if len(all) > 0 && !slices.ContainsFunc(chunks[0], func(c rune) bool { return !unicode.IsSpace(c) }) {
			chunks = chunks[1:]
		}
		var line, last []rune
		for len(chunks) > 0 && (len(line)+len(chunks[0]) <= width || len(line) == 0 && !breakWords) {
			line, last, chunks = append(line, chunks[0]...), chunks[0], chunks[1:]
		}
		if len(chunks) > 0 && len(chunks[0]) > width && breakWords && len(line) < width {
			last = chunks[0][:width-len(line)]
			if i := strings.LastIndexByte(string(last), '-'); atHyphens && i > 0 && strings.Trim(string(last)[:i], "-") != "" {
				last = []rune(string(last)[:i+1])
			}
			line, chunks[0] = append(line, last...), chunks[0][len(last):]
		}
		if strings.TrimSpace(string(last)) == "" {
			line = line[:len(line)-len(last)]
		}
		if len(line) > 0 {
			all = append(all, string(line))
		}
	}
	return all
}
