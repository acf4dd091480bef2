package callback

import "slices"

// counts is a host's line of the recap.
type counts struct{ ok, changed, unreachable, failed, skipped, rescued, ignored int }

// stats is the recap. The zero value is empty.
type stats struct {
	hosts   map[string]*counts
	custom  map[string]map[string]any // of set_stats, by host; "" has those of the run
	printed map[string]map[string]any // the same for the run's own output
	hidden  []string                  // the places of set_stats under no_log
	waiting bool
}

func (s *stats) count(r result) {
	if r.task.Module == "meta" && !r.failed() && r.status != waiting {
		return
	}
	if s.hosts == nil {
		s.hosts, s.custom = map[string]*counts{}, map[string]map[string]any{}
		s.printed = map[string]map[string]any{}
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
	if r.failed() {
		return
	}
	for _, part := range append(slices.Clip(r.items), r) {
		s.addCustom(part)
	}
}
