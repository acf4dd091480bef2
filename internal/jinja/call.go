package jinja

import (
	"errors"
	"slices"
)

var errUnsupported = errors.New("not supported")

// call holds the arguments that have not been consumed yet.
type call struct {
	env               *Environment
	positional, named []any
	names             []string
}

// run returns the result of f, which must consume all arguments: ignoring one would give
// a different value than Ansible.
func (c *call) run(what string, f func() any) any {
	return c.env.Budget.charge(explain(what, func() any {
		value := f()
		if len(c.names) > 0 {
			panic(lackf("the argument %s is not supported", c.names[0]))
		}
		if len(c.positional) > 0 {
			panic(failf("too many arguments"))
		}
		return value
	}))
}

// derived reports the result of a call whose arguments have not been consumed.
func (c *call) derived(subject, result any) {
	if text, ok := plain(subject).(string); ok && c.env.Derived != nil {
		if _, inner := contents(result); inner != nil {
			result = inner
		}
		c.env.Derived(text, slices.Concat(c.positional, c.named), result)
	}
}

// keyword consumes an argument that can only be given by name.
func (c *call) keyword(name string, fallback any) any {
	i := slices.Index(c.names, name)
	if i < 0 {
		return fallback
	}
	value := c.named[i]
	c.names, c.named = slices.Concat(c.names[:i], c.names[i+1:]), slices.Concat(c.named[:i], c.named[i+1:])
	return value
}

// optional consumes the next argument.
func (c *call) optional(name string, fallback any) (value any) {
	if len(c.positional) == 0 {
		return c.keyword(name, fallback)
	}
	value, c.positional = c.positional[0], c.positional[1:]
	return value
}

func (c *call) required(name string) any {
	value := c.optional(name, Undefined{})
	if isMissing(value) {
		panic(failf("the argument %s is missing", name))
	}
	return value
}

func (c *call) flag(name string) bool { return truth(c.optional(name, false)) }

func (c *call) integer(name string, fallback int64) int64 {
	return as[int64](c.optional(name, fallback))
}

// rest consumes the positional arguments.
func (c *call) rest() (all []any) {
	all, c.positional = c.positional, nil
	return all
}

// forward consumes all arguments, to pass them on any number of times.
func (c *call) forward() func() *call {
	saved := *c
	*c = call{env: c.env}
	return func() *call { return new(saved) }
}
