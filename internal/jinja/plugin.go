package jinja

// Plugin is a filter or a test from outside this package. Its arguments are defined, but their
// parts may be lazy or undefined.
type Plugin func(subject any, positional []any, named *Dict) (any, error)

// NoPlugin is the error for a filter or a test that this package does not have.
type NoPlugin struct {
	error
	Name string // as it is written
	Test bool
}

func (n NoPlugin) Unwrap() error { return n.error }

// plugin returns the environment's own function for a filter or a test, or nil.
func (c *call) plugin(name string, isTest, builtin bool) filterFunc {
	if c.env.Plugin == nil {
		return nil
	}
	p := must(c.env.Plugin(name, isTest, builtin))
	if p == nil {
		return nil
	}
	return func(v any, c *call) any {
		c.noteVolatile(name, func(string) bool { return false }) // even if it replaces one that is pure
		x, named := exporter{legacy: c.env.Legacy, keepUndefined: !c.env.Legacy, keepDeferred: true}, &Dict{}
		export := func(v any) any {
			defined(v)
			return x.value(v)
		}
		for _, key := range c.names {
			named.set(key, export(c.keyword(key, nil)))
		}
		return must(p(export(v), mapped(c.rest(), export), named))
	}
}

// knows reports whether there is a filter or a test of a name.
func (c *call) knows(name string, isTest bool) (ok bool) {
	if unknownPlugin(name, isTest) == nil {
		return true
	}
	_ = try(func() { ok = c.plugin(name, isTest, false) != nil }) // one that cannot run is not there
	return ok
}
