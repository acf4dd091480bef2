package expr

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
		"compareVersions": `// compareVersions compares numbers that are separated by dots.
func compareVersions(a, b string) int {
	return slices.CompareFunc(strings.Split(a, "."), strings.Split(b, "."), func(a, b string) int { return toInt(a) - toInt(b) })
}`,
	}
}
