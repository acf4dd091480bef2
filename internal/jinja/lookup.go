package jinja

import (
	"errors"
	"io/fs"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
)

// lookup is the functions lookup and query.
func (e *evaluation) lookup(c *call, wantList bool) any {
	name, terms := as[string](c.required("name")), c.rest()
	wantList = c.flag("wantlist") || wantList
	onError := as[string](c.keyword("errors", "strict"))
	var found []any
	var ok bool
	if e.env.Query != nil {
		found, ok = e.query(name, terms, onError, c)
	} else {
		found, ok = readTerms(builtinName(name), mapped(terms, as[string]), onError == "ignore", c)
	}
	switch {
	case !ok && !wantList:
		return nil
	case len(found) == 0:
		return []any{}
	case wantList:
		return found
	case len(found) == 1:
		return found[0]
	case slices.ContainsFunc(found, func(v any) bool { return !is[string](plain(v)) }):
		return found
	}
	return join(",", mapped(found, str))
}

// Fatal is an error of a lookup that errors='ignore' does not hide.
type Fatal struct{ Err error }

func (e Fatal) Error() string { return e.Err.Error() }

// query runs a playbook's lookup plugin. It is not ok if the plugin fails and that is ignored.
func (e *evaluation) query(name string, terms []any, onError string, c *call) (found []any, ok bool) {
	x := exporter{legacy: e.env.Legacy, keepUndefined: builtinName(name) == "first_found"}
	options := &Dict{}
	for _, option := range c.names {
		own := x
		own.keepUndefined = x.keepUndefined || option == "default" // default=undef() makes the term mandatory
		options.set(option, own.value(c.keyword(option, nil)))
	}
	found, err := e.env.Query(name, mapped(terms, x.value), options)
	if err == nil {
		return items(found), true
	}
	check(e.env.Budget.interrupted())
	if onError != "ignore" && onError != "warn" || isUndefined(err) || errors.As(err, new(Unknown)) || errors.As(err, new(Fatal)) || unmet.Is(err) {
		check(err)
	}
	if onError == "warn" {
		e.warn("a lookup failed: %v", err)
	}
	return nil, false
}

// readTerms runs one of the lookup plugins that an inventory has.
func readTerms(name string, terms []string, lenient bool, c *call) (found []any, ok bool) {
	if c.env.Lookup == nil {
		panic(failf("lookups are not available here"))
	}
	if slices.ContainsFunc(terms, IsTemplate) { // Ansible evaluates them again
		panic(lackf("{{ }} inside a term is not supported; join the parts with ~"))
	}
	plugin := lookupPlugin(name, c)
	err := try(func() { found = mapped(terms, plugin) })
	if !lenient || !errors.Is(err, fs.ErrNotExist) {
		check(err)
	}
	return found, err == nil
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
	panic(lackf("only the plugins env, file, pipe and vars are supported"))
}
