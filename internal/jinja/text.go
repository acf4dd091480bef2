package jinja

import (
	"encoding/hex"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// textMethod calls a method of Python's str.
func textMethod(name, s string, c *call) any {
	switch name {
	case "lower":
		return lower(s)
	case "upper":
		return upper(s)
	case "capitalize":
		_, size := utf8.DecodeRuneInString(s)
		return titleCase(upper(s[:size])) + lower(s)[len(lower(s[:size])):]
	case "strip", "lstrip", "rstrip":
		return strip(s, c.optional("chars", nil), name != "rstrip", name != "lstrip")
	case "split":
		return split(s, c.optional("sep", nil), c.integer("maxsplit", -1))
	case "replace":
		return replace(s, as[string](c.required("old")), as[string](c.required("new")), c.integer("count", -1))
	case "join":
		return join(s, mapped(items(c.required("iterable")), as[string]))
	case "format":
		return formatFields(s, c.rest(), keywords(&Dict{}, c))
	case "format_map":
		return formatFields(s, nil, as[Mapping](c.required("mapping")))
	case "find", "rfind", "index", "rindex", "count", "startswith", "endswith":
		return searchMethod(name, s, c)
	case "rsplit":
		return splitFromRight(s, c.optional("sep", nil), c.integer("maxsplit", -1))
	case "splitlines":
		return splitLines(s, c.flag("keepends"))
	case "partition", "rpartition":
		return partition(s, as[string](c.required("sep")), name == "rpartition")
	case "removeprefix":
		return strings.TrimPrefix(s, as[string](c.required("prefix")))
	case "removesuffix":
		return strings.TrimSuffix(s, as[string](c.required("suffix")))
	case "ljust", "rjust", "center":
		return justify(name, s, as[int64](c.required("width")), as[string](c.optional("fillchar", " ")))
	case "zfill":
		sign := signOf(s)
		return sign + justify("rjust", s[len(sign):], as[int64](c.required("width"))-int64(len(sign)), "0")
	case "expandtabs":
		return expandTabs(s, c.integer("tabsize", 8))
	case "casefold":
		return strings.NewReplacer("ß", "ss", "ς", "σ").Replace(lower(s))
	case "title":
		return titleCase(s)
	case "swapcase":
		return strings.Join(mapped([]rune(s), func(r rune) string {
			if unicode.IsUpper(r) {
				return lower(string(r))
			}
			return upper(string(r))
		}), "")
	case "encode", "decode": // text stands for its own bytes
		encoding := strings.ToLower(as[string](c.optional("encoding", "utf-8")))
		strict := c.optional("errors", nil) == nil
		if strict && encoding == "ascii" && !classify("isascii", s) { // Python fails too
			panic(failf("only UTF-8 is supported"))
		}
		if encoding != "utf-8" && encoding != "utf8" && (encoding != "ascii" || !classify("isascii", s)) {
			check(EncodingError(encoding, "only UTF-8 is supported"))
		}
		return s
	case "hex":
		return hex.EncodeToString([]byte(s))
	}
	if strings.HasPrefix(name, "is") {
		return classify(name, s)
	}
	panic(lackf("%w", errUnsupported))
}

// lower has the rules for the two letters that Go's does not know.
func lower(s string) string {
	if !strings.ContainsAny(s, "İΣ") {
		return strings.ToLower(s)
	}
	letters := []rune(strings.ReplaceAll(s, "İ", "i\u0307"))
	for i, c := range letters {
		if c == 'Σ' && i > 0 && isCased(letters[i-1]) && (i+1 == len(letters) || !isCased(letters[i+1])) {
			letters[i] = 'ς'
		}
	}
	return strings.ToLower(string(letters))
}

func upper(s string) string {
	s = strings.ReplaceAll(strings.ToUpper(s), "ß", "SS")
	if strings.ContainsFunc(s, func(c rune) bool { return unicode.IsLower(c) || unicode.IsTitle(c) }) { // such as a ligature
		panic(lackf("letters with special case rules are not supported"))
	}
	return s
}

func strip(s string, chars any, left, right bool) string {
	cut := isSpace
	if chars != nil {
		set := as[string](chars)
		cut = func(c rune) bool { return strings.ContainsRune(set, c) }
	}
	if left {
		s = strings.TrimLeftFunc(s, cut)
	}
	if right {
		s = strings.TrimRightFunc(s, cut)
	}
	return s
}

func split(s string, separator any, most int64) []any {
	if most < 0 || most > int64(len(s)) {
		most = int64(len(s))
	}
	if separator != nil {
		if as[string](separator) == "" {
			panic(failf("the separator is empty"))
		}
		return listOf(strings.SplitN(s, str(separator), int(most)+1))
	}
	var all []any
	for s = strings.TrimLeftFunc(s, isSpace); s != ""; most-- {
		end := strings.IndexFunc(s, isSpace)
		if end < 0 || most == 0 {
			end = len(s)
		}
		all, s = append(all, s[:end]), strings.TrimLeftFunc(s[end:], isSpace)
	}
	return all
}

var lineBreak = lazyregexp.New(`\r\n|[\n\r\v\f\x1c-\x1e\x{85}\x{2028}\x{2029}]`)

func lines(s string) []string {
	all := lineBreak().Split(s, -1)
	if last := len(all) - 1; all[last] == "" {
		return all[:last]
	}
	return all
}

func hasAffix(s string, affix any, has func(s, affix string) bool) bool {
	all, ok := affix.(Tuple)
	if !ok {
		all = Tuple{affix}
	}
	return slices.ContainsFunc(all, func(a any) bool { return has(s, as[string](a)) })
}

func replace(s, from, to string, count int64) string {
	reserve(int64(strings.Count(s, from)), len(to))
	return strings.Replace(s, from, to, int(count))
}

func join(separator string, all []string) string {
	reserve(int64(len(all)), len(separator))
	return strings.Join(all, separator)
}

func signOf(s string) string {
	if strings.HasPrefix(s, "-") || strings.HasPrefix(s, "+") {
		return s[:1]
	}
	return ""
}

// searchMethod calls a method that looks for text between optional bounds.
func searchMethod(name, s string, c *call) any {
	sought, from := c.required("sub"), 0
	if len(c.positional) > 0 {
		var to int
		characters := []rune(s)
		from, to = bounds(len(characters), c)
		s = string(characters[from:max(from, to)])
	}
	find := strings.Index
	switch name {
	case "startswith":
		return hasAffix(s, sought, strings.HasPrefix)
	case "endswith":
		return hasAffix(s, sought, strings.HasSuffix)
	case "count":
		return int64(strings.Count(s, as[string](sought)))
	case "rfind", "rindex":
		find = strings.LastIndex
	}
	if at := find(s, as[string](sought)); at >= 0 {
		return int64(from + utf8.RuneCountInString(s[:at]))
	}
	if strings.HasSuffix(name, "index") {
		panic(failf("the text is not found"))
	}
	return int64(-1)
}

func splitFromRight(s string, separator any, most int64) any {
	backward := func(v any) any { return slice(v, nil, nil, int64(-1)) }
	if separator != nil {
		separator = backward(as[string](separator))
	}
	return backward(mapped(split(str(backward(s)), separator, most), backward))
}

func splitLines(s string, keepEnds bool) []any {
	all := lines(s)
	if keepEnds {
		for i, end := range lineBreak().FindAllString(s, -1) {
			all[i] += end
		}
	}
	return listOf(all)
}

func partition(s, separator string, last bool) Tuple {
	if separator == "" {
		panic(failf("the separator is empty"))
	}
	at, without := strings.Index(s, separator), Tuple{s, "", ""}
	if last {
		at, without = strings.LastIndex(s, separator), Tuple{"", "", s}
	}
	if at < 0 {
		return without
	}
	return Tuple{s[:at], separator, s[at+len(separator):]}
}

func justify(method, s string, width int64, fill string) string {
	if utf8.RuneCountInString(fill) != 1 {
		panic(failf("the fill must be one character"))
	}
	room := max(width, 0) - int64(utf8.RuneCountInString(s))
	var left int64
	switch method {
	case "rjust":
		left = room
	case "center":
		left = room/2 + room&width&1
	}
	if room <= 0 {
		return s
	}
	return str(repeat(fill, left)) + s + str(repeat(fill, room-left))
}

func expandTabs(s string, size int64) string {
	reserve(size, strings.Count(s, "\t"))
	var out strings.Builder
	var column int64
	for _, r := range s {
		switch {
		case r == '\t' && size > 0:
			out.WriteString(strings.Repeat(" ", int(size-column%size)))
			column = 0
		case r == '\n' || r == '\r':
			out.WriteRune(r)
			column = 0
		case r != '\t':
			out.WriteRune(r)
			column++
		}
	}
	return out.String()
}

func isCased(r rune) bool { return unicode.IsUpper(r) || unicode.IsLower(r) || unicode.IsTitle(r) }

func titleCase(s string) string {
	var out strings.Builder
	inWord := false
	for _, r := range s {
		switch {
		case inWord:
			out.WriteRune(unicode.ToLower(r))
		case r == 'ß':
			out.WriteString("Ss")
		default:
			out.WriteRune(unicode.ToTitle(r))
		}
		inWord = isCased(r)
	}
	return out.String()
}

// classify calls a method such as isdigit.
func classify(name, s string) bool {
	all := func(f func(rune) bool) bool {
		return s != "" && !strings.ContainsFunc(s, func(r rune) bool { return !f(r) })
	}
	switch name {
	case "isalnum":
		return all(func(r rune) bool { return unicode.IsLetter(r) || unicode.IsNumber(r) })
	case "isalpha":
		return all(unicode.IsLetter)
	case "isascii":
		return s == "" || all(func(r rune) bool { return r <= unicode.MaxASCII })
	case "isdecimal":
		return all(unicode.IsDigit)
	case "isdigit":
		return all(func(r rune) bool { return unicode.IsDigit(r) || strings.ContainsRune("⁰¹²³⁴⁵⁶⁷⁸⁹", r) })
	case "isnumeric":
		return all(unicode.IsNumber)
	case "isidentifier":
		first, _ := utf8.DecodeRuneInString(s)
		return !unicode.IsDigit(first) && all(func(r rune) bool { return r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r) })
	case "isprintable":
		return s == "" || all(unicode.IsPrint)
	case "isspace":
		return all(isSpace)
	case "islower":
		return strings.ContainsFunc(s, isCased) && all(func(r rune) bool { return !isCased(r) || unicode.IsLower(r) })
	case "isupper":
		return strings.ContainsFunc(s, isCased) && all(func(r rune) bool { return !isCased(r) || unicode.IsUpper(r) })
	}
	return strings.ContainsFunc(s, isCased) && titleCase(s) == s
}
