package jinja

import "strings"

// noteAbsent tells [Environment.Absent] of a key that a value does not have.
func (env *Environment) noteAbsent(of, key any) {
	name, isText := plain(key).(string)
	if t, ok := of.(*table); ok {
		of = t.base
	}
	if d, ok := of.(*Dict); ok && isText && env.Absent != nil {
		if _, has := d.Lookup(name); !has {
			env.Absent(d, name)
		}
	}
}

// getter is like the function of that name, and notes the keys that items lack.
func (c *call) getter(attribute any) func(any) any {
	read := getter(attribute)
	path, _ := defined(attribute).(string)
	return func(v any) any {
		found := read(v)
		if is[Undefined](found) {
			for key := range strings.SplitSeq(path, ".") {
				c.env.noteAbsent(v, key)
				v = item(v, integerOrText(key))
			}
		}
		return found
	}
}
