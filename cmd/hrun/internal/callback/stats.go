package callback

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/jinja"
)

// counts is a host's line of the recap.
type counts struct{ ok, changed, unreachable, failed, skipped, rescued, ignored int }

// stats is the recap. The zero value is empty.
type stats struct {
	hosts   map[string]*counts
	custom  map[string]map[string]any // of set_stats, by host; "" has those of the run
	waiting bool
}

func (s *stats) count(r result) {
	if r.task.Module == "meta" && !r.failed() && r.status != waiting {
		return
	}
	if s.hosts == nil {
		s.hosts, s.custom = map[string]*counts{}, map[string]map[string]any{}
	}
	c := s.hosts[r.task.Host]
	if c == nil {
		c = &counts{}
		s.hosts[r.task.Host] = c
	}
	s.waiting = s.waiting || r.Values["waiting"] == true
	switch r.status {
	case skipped, waiting:
		c.skipped++
	case ignored:
		c.ignored++
		fallthrough
	case ok, changed:
		c.ok += max(len(r.includes), 1)
		if r.Values["changed"] == true {
			c.changed++
		}
	case rescued:
		c.rescued++
	case failed:
		c.failed++
	case unreachable:
		c.unreachable++
	}
	for _, part := range append(slices.Clip(r.items), r) {
		s.addCustom(part)
	}
}

func (s *stats) addCustom(r result) {
	set, _ := r.Values["ansible_stats"].(map[string]any)
	data, _ := set["data"].(map[string]any)
	var host string
	if set["per_host"] == true {
		host = r.task.Host
	}
	for name, v := range data {
		if s.custom[host] == nil {
			s.custom[host] = map[string]any{}
		}
		if set["aggregate"] == true {
			v = aggregate(s.custom[host][name], v)
		}
		s.custom[host][name] = v
	}
}

// aggregate adds two values of one type, and otherwise returns the second.
func aggregate(old, v any) any {
	switch v := v.(type) {
	case json.Number:
		old, _ := old.(json.Number)
		a, errA := old.Int64()
		b, errB := v.Int64()
		if errA == nil && errB == nil {
			return json.Number(strconv.FormatInt(a+b, 10))
		}
		if x, err := old.Float64(); err == nil {
			y, _ := v.Float64() // it is a number
			return json.Number(jinja.FormatFloat(x + y))
		}
	case string:
		old, _ := old.(string)
		return old + v
	case []any:
		old, _ := old.([]any)
		return slices.Concat(old, v)
	case map[string]any:
		if old, isMapping := old.(map[string]any); isMapping {
			merged := maps.Clone(old)
			maps.Copy(merged, v)
			return merged
		}
	}
	return v
}
