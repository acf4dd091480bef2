package observe

import (
	"encoding/json"
	"math"
	"strconv"

	"github.com/hrun-dev/hrun/internal/jinja"
)

// maxDepth ends the conversion of a value that contains itself.
const maxDepth = 100

// Values converts a result to the form of [Result.Values]. Each text is masked separately,
// before any format has escaped it.
func Values(result *jinja.Dict, mask func(string) string) map[string]any {
	values, _ := plain(result, mask, 0).(map[string]any)
	return values
}

func plain(v any, mask func(string) string, depth int) any {
	number := func(text string) any {
		if masked := mask(text); masked != text {
			return masked
		}
		return json.Number(text)
	}
	if depth > maxDepth {
		return "..."
	}
	switch v := jinja.FromGo(v).(type) {
	case nil, bool:
		return v
	case int64:
		return number(strconv.FormatInt(v, 10))
	case jinja.BigInt:
		return number(v.String())
	case float64:
		if !math.IsInf(v, 0) && !math.IsNaN(v) {
			return number(jinja.FormatFloat(v))
		}
	case jinja.Placeholder:
	case jinja.Mapping:
		if keys, err := v.Keys(); err == nil {
			return plainMapping(v, keys, mask, depth)
		}
	default:
		if items, ok := jinja.List(v); ok {
			list := make([]any, len(items))
			for i, item := range items {
				list[i] = plain(item, mask, depth+1)
			}
			return list
		}
	}
	text, err := jinja.String(v)
	if err != nil {
		text = "<< " + err.Error() + " >>"
	}
	return mask(text)
}

func plainMapping(m jinja.Mapping, keys []any, mask func(string) string, depth int) map[string]any {
	pairs := make(map[string]any, len(keys))
	for _, key := range keys {
		name, _ := jinja.String(key) // keys are scalars
		v, err := m.Get(key)
		if _, unknown := v.(jinja.Unknown); err == nil && !unknown {
			pairs[mask(name)] = plain(v, mask, depth+1)
		}
	}
	return pairs
}
