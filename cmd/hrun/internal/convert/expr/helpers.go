package expr

import "github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"

// MayFail reports whether an expression can fail the role, so that Go must evaluate it only where Jinja would.
func MayFail(e gocode.Expr) bool {
	used := gocode.Identifiers(e.Code)
	return used["need"] || used["compareLoosely"]
}

// Helpers returns the source of the functions that translations may call, by name.
func Helpers() map[string]string {
	return map[string]string{
		"need": `// need returns the value of a variable that must be defined at this point.
func need[T any](h *recipes.Host, p *T, name string) T {
	if p == nil {
		h.AddError(fmt.Errorf("%s is undefined", name))
		p = new(T)
	}
	return *p
}`,
		"or": `// or returns the value of a variable, or the fallback if it has none.
func or[T any](p *T, fallback T) T { return *cmp.Or(p, &fallback) }`,
		"orElse": `// orElse returns the value of a variable, and calls the fallback if it has none.
func orElse[T any](p *T, fallback func() T) T {
	if p == nil {
		return fallback()
	}
	return *p
}`,
		"choose": `func choose[T any](condition bool, then, otherwise T) T {
	if condition {
		return then
	}
	return otherwise
}`,
		"basename": `// basename returns what follows the last slash. Unlike path.Base, that may be nothing.
func basename(name string) string { return name[strings.LastIndex(name, "/")+1:] }`,
		"dirname": `// dirname returns what precedes the last slash. Unlike path.Dir, it does not clean that.
func dirname(name string) string {
	dir, _ := path.Split(name)
	return cmp.Or(strings.TrimRight(dir, "/"), dir)
}`,
		"toInt": `// toInt is like Jinja's filter int: it drops a fraction, and what is not a number is 0.
func toInt(text string) int {
	f, _ := strconv.ParseFloat(strings.TrimSpace(text), 64)
	return int(f)
}`,
		"toBool": `// toBool is like Ansible's filter bool.
func toBool(text string) bool {
	return slices.Contains([]string{"yes", "on", "1", "true"}, strings.ToLower(text))
}`,
		"at": `// at returns an item of a list, or nil. A negative index counts from the end.
func at[T any](list []T, i int) *T {
	if i < 0 {
		i += len(list)
	}
	if i < 0 || i >= len(list) {
		return nil
	}
	return &list[i]
}`,
		"shellQuote": `// shellQuote is like Ansible's filter quote.
func shellQuote(text string) string {
	if regexp.MustCompile("^[\\w@%+=:,./-]+$").MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", "'\"'\"'") + "'"
}`,
		"regexEscape": `// regexEscape is like Ansible's filter regex_escape, which escapes more than regexp.QuoteMeta.
func regexEscape(text string) string {
	return regexp.MustCompile("[-&~#\\s\v]").ReplaceAllString(regexp.QuoteMeta(text), "\\$0")
}`,
		"compareLoosely": `// compareLoosely compares versions by their numbers and words, as Ansible's test version does.
func compareLoosely(h *recipes.Host, a, b string) int {
	parts := regexp.MustCompile("[0-9]+|[a-z]+|[^0-9a-z.]+")
	valid := a != "" && b != ""
	order := slices.CompareFunc(parts.FindAllString(a, -1), parts.FindAllString(b, -1), func(x, y string) int {
		m, errX := strconv.ParseUint(x, 10, 64)
		n, errY := strconv.ParseUint(y, 10, 64)
		if errX == nil && errY == nil {
			return cmp.Compare(m, n)
		}
		valid = errX != nil && errY != nil
		return strings.Compare(x, y)
	})
	if !valid {
		h.AddError(fmt.Errorf("the versions %q and %q cannot be compared", a, b))
	}
	return order
}`,
		"compareVersions": `// compareVersions compares numbers that are separated by dots.
func compareVersions(a, b string) int {
	return slices.CompareFunc(strings.Split(a, "."), strings.Split(b, "."), func(a, b string) int { return toInt(a) - toInt(b) })
}`,
	}
}
