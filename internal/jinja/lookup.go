package jinja

import (
	"errors"
	"io/fs"
	"slices"
	"strings"
)

// lookup runs a lookup plugin for each term.
func lookup(c *call, wantList bool) any {
	name, terms := shortName(as[string](c.required("name"))), mapped(c.rest(), as[string])
	wantList = c.flag("wantlist") || wantList
	if slices.ContainsFunc(terms, IsTemplate) { // Ansible evaluates them again
		panic(failf("{{ }} inside a term is not supported; join the parts with ~"))
	}
	lenient := c.keyword("errors", "strict") == "ignore"
	plugin := lookupPlugin(name, c)
	var found []any
	if err := try(func() { found = mapped(terms, plugin) }); !lenient || !errors.Is(err, fs.ErrNotExist) {
		check(err)
	} else if !wantList {
		return nil
	}
	switch {
	case wantList || len(found) == 0:
		return found
	case len(found) == 1:
		return found[0]
	case slices.ContainsFunc(found, func(v any) bool { return !is[string](plain(v)) }):
		return found
	}
	return join(",", mapped(found, str))
}

// lookupPlugin consumes a plugin's options, and returns the function that looks up a term.
func lookupPlugin(name string, c *call) func(term string) any {
	read := func(term string) string {
		text, err := c.env.Lookup(name, term)
		check(err)
		return text
	}
	switch name {
	case "env":
		fallback := c.keyword("default", "")
		return func(term string) any {
			variable, _, _ := strings.Cut(strings.TrimSpace(term), " ")
			text, err := c.env.Lookup(name, variable)
			if errors.Is(err, fs.ErrNotExist) {
				return defined(fallback)
			}
			check(err)
			return text
		}
	case "file":
		left, right := as[bool](c.keyword("lstrip", false)), as[bool](c.keyword("rstrip", true))
		return func(term string) any { return strip(read(term), nil, left, right) }
	case "pipe":
		return func(term string) any { return strip(read(term), nil, false, true) }
	case "vars":
		fallback := c.keyword("default", nil)
		return func(term string) any {
			v := get(c.env.Variables, term)
			if isMissing(v) && fallback != nil {
				return fallback
			}
			if isMissing(v) {
				v = Undefined{Reason: "the variable of a vars lookup is undefined"}
			}
			defined(v)
			return v
		}
	}
	panic(failf("only the plugins env, file, pipe and vars are supported"))
}
