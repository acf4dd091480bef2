package vars

import (
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// pluginInputs is what one call of a plugin in Python can read on demand. [Frozen] reuses an answer
// only if the parts that the plugin has read are the same.
type pluginInputs struct {
	PluginScope
	lazy    []bridge.Lazy // equal arguments and equal reads lead to the same order
	records bool
	reads   []pluginRead
}

// pluginRead is a read that can be repeated on the inputs of another call.
type pluginRead struct {
	from func(*pluginInputs) (any, error)
	key  string // of its result
}

// add returns a lazy part of an argument, whose reads are recorded.
func (p *pluginInputs) add(part bridge.Lazy) bridge.Lazy {
	i := len(p.lazy)
	p.lazy = append(p.lazy, part)
	return func() (any, error) {
		got, err := part()
		p.note(got, err, func(other *pluginInputs) (any, error) {
			if i >= len(other.lazy) {
				return nil, jinja.Undefined{}
			}
			return other.lazy[i]()
		})
		return got, err
	}
}

// Variable is like [PluginScope.Variable], and records the read.
func (p *pluginInputs) Variable(path []string) (any, bool, error) {
	got, defined, err := p.PluginScope.Variable(path)
	p.note(got, err, func(other *pluginInputs) (any, error) {
		now, _, err := other.PluginScope.Variable(path)
		return now, err
	})
	return got, defined, err
}

func (p *pluginInputs) note(got any, err error, from func(*pluginInputs) (any, error)) {
	if p.records {
		p.reads = append(p.reads, pluginRead{from, resultKey(got, err)})
	}
}

// repeat makes the reads of another call, and reports whether they have the same results.
func (p *pluginInputs) repeat(reads []pluginRead) bool {
	given := len(p.lazy)
	defer func() { p.lazy = p.lazy[:given] }() // the plugin's own reads add their parts again
	for _, r := range reads {
		got, err := r.from(p)
		if resultKey(got, err) != r.key {
			return false
		}
	}
	return true
}

func resultKey(got any, err error) string {
	if err != nil {
		return "error"
	}
	return argumentKey(got)
}

// argumentKey is equal for equal arguments of a plugin. It does not read the lazy ones.
func argumentKey(v any) string {
	switch v := v.(type) {
	case bridge.Lazy:
		return "lazy"
	case *jinja.Dict:
		keys, _ := v.Keys() // those of a Dict never fail
		return argumentKey(keys) + argumentKey(v.Values())
	case []any:
		items := make([]string, len(v))
		for i, item := range v {
			items[i] = argumentKey(item)
		}
		return "[" + strings.Join(items, " ") + "]"
	}
	text, _ := jinja.String(v) // the plugin reports a value that has none
	return strconv.Quote(text)
}
