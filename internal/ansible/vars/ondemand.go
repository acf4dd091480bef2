package vars

import (
	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// finishOnDemand returns an argument of a plugin in Python; see [finishing].
func (f finishing) finishOnDemand(v any) (_ any, err error) {
	if m, ok := v.(jinja.Mapping); ok {
		return f.mappingOnDemand(m)
	}
	items, ok := jinja.List(v)
	if !ok {
		return v, nil
	}
	list := make([]any, len(items))
	for i, item := range items {
		read := func() (any, error) { return item, nil }
		if d, ok := item.(jinja.Deferred); ok {
			read = d.Value
		}
		list[i], err = f.part(read)
		if err != nil {
			return nil, err
		}
	}
	return list, nil
}

func (f finishing) mappingOnDemand(m jinja.Mapping) (any, error) {
	keys, err := m.Keys()
	if err != nil {
		return nil, err
	}
	all := &jinja.Dict{}
	for _, key := range keys {
		var item any
		read := func() (any, error) { return m.Get(key) }
		switch m.(type) {
		case hostVars, variables:
			item = f.later(read)
		default:
			if item, err = f.part(read); err != nil {
				return nil, err
			}
		}
		all.Set(key, item)
	}
	return all, nil
}

// part returns an item of a collection, or what stands for it if it cannot be read without harm.
func (f finishing) part(read func() (any, error)) (any, error) {
	item, err := usable(f.onDemand.View.warily(read))
	if err != nil {
		return f.later(read), nil
	}
	return f.finish(item)
}

func (f finishing) later(read func() (any, error)) bridge.Lazy {
	return f.onDemand.add(func() (any, error) {
		item, err := usable(read())
		if err != nil {
			return nil, err
		}
		return f.finish(item)
	})
}

// usable turns an undefined or unknown value into an error.
func usable(v any, err error) (any, error) {
	switch v := v.(type) {
	case jinja.Undefined:
		return nil, v
	case jinja.Unknown:
		return nil, v
	}
	return v, err
}
