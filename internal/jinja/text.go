package jinja

import (
	"cmp"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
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
		return strings.ToTitle(upper(s[:size])) + lower(s[size:])
	case "strip", "lstrip", "rstrip":
		return strip(s, c.optional("chars", nil), name != "rstrip", name != "lstrip")
	case "split":
		return split(s, c.optional("sep", nil), c.integer("maxsplit", -1))
	case "rsplit":
		backward := func(v any) any { return slice(v, nil, nil, int64(-1)) }
		return backward(mapped(split(str(backward(s)), backward(c.required("sep")), c.integer("maxsplit", -1)), backward))
	case "splitlines":
		return listOf(lines(s))
	case "startswith":
		return hasAffix(s, c.required("prefix"), strings.HasPrefix)
	case "endswith":
		return hasAffix(s, c.required("suffix"), strings.HasSuffix)
	case "replace":
		return replace(s, as[string](c.required("old")), as[string](c.required("new")), c.integer("count", -1))
	case "join":
		return join(s, mapped(items(c.required("iterable")), as[string]))
	case "find":
		before, _, found := strings.Cut(s, as[string](c.required("sub")))
		if !found {
			return int64(-1)
		}
		return int64(utf8.RuneCountInString(before))
	case "format":
		if strings.ContainsAny(strings.ReplaceAll(s, "{}", ""), "{}") {
			panic(failf("only the placeholder {} is supported"))
		}
		return percent(strings.NewReplacer("%", "%%", "{}", "%s").Replace(s), c.rest())
	}
	panic(failure{errUnsupported})
}

func lower(s string) string {
	if strings.ContainsAny(s, "İΣ") {
		panic(failf("letters with special case rules are not supported"))
	}
	return strings.ToLower(s)
}

func upper(s string) string {
	s = strings.ToUpper(s)
	if strings.ContainsFunc(s, func(c rune) bool { return unicode.IsLower(c) || unicode.IsTitle(c) }) { // such as ß
		panic(failf("letters with special case rules are not supported"))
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

var lineBreak = regexp.MustCompile(`\r\n|[\n\r\v\f\x1c-\x1e\x{85}\x{2028}\x{2029}]`)

func lines(s string) []string {
	all := lineBreak.Split(s, -1)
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

func indent(s string, width int64, first, blank bool) string {
	all, margin := lines(s+"\n"), str(repeat(" ", width))
	reserve(width, len(all))
	for i, line := range all {
		if i == 0 && first || i > 0 && (blank || line != "") {
			all[i] = margin + line
		}
	}
	return strings.Join(all, "\n")
}

var shellWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

func shellQuote(v any) string {
	if v == nil {
		return "''"
	}
	s := str(v)
	if shellWord.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'"'"'`) + "'"
}

func urlEncode(v any) string {
	s, ok := textOf(defined(v))
	if !ok {
		panic(failf("only text is supported"))
	}
	return strings.NewReplacer("+", "%20", "%2F", "/").Replace(url.QueryEscape(s))
}

func dirname(path string) string {
	head := path[:strings.LastIndexByte(path, '/')+1]
	return cmp.Or(strings.TrimRight(head, "/"), head)
}

func expandUser(path string, env *Environment) string {
	rest, ok := strings.CutPrefix(path, "~")
	if !ok {
		return path
	}
	if rest != "" && rest[0] != '/' {
		panic(failf("the home of another user is not supported"))
	}
	home, err := env.Lookup("env", "HOME")
	check(err)
	return cmp.Or(strings.TrimRight(home, "/")+rest, "/")
}

func fromBase64(s string) string {
	data, err := base64.StdEncoding.DecodeString(s)
	if err != nil || !utf8.Valid(data) {
		panic(failf("expected UTF-8 text in base64"))
	}
	return string(data)
}

func digest(s, algorithm string) string {
	switch data := []byte(s); algorithm {
	case "md5":
		return fmt.Sprintf("%x", md5.Sum(data))
	case "sha1", "checksum":
		return fmt.Sprintf("%x", sha1.Sum(data))
	case "sha256":
		return fmt.Sprintf("%x", sha256.Sum256(data))
	case "sha512":
		return fmt.Sprintf("%x", sha512.Sum512(data))
	}
	panic(failf("only md5, sha1, sha256 and sha512 are supported"))
}
