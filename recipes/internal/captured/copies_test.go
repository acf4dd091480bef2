package captured_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

func TestChangesToACopyHaveNoEffect(t *testing.T) {
	const render = `func(h *Host, r Result) { h.Do(render(base, r)) }`
	for _, c := range []struct {
		function, helper string
		pure             bool
	}{
		{`C{}.then`, `func (c C) then(h *Host, r Result) { c.text += r.Stdout; h.Do(c.text) }`, true},
		{`base.then`, `func (c C) then(h *Host, r Result) { c.text += r.Stdout; h.Do(c.text) }`, true},
		{`base.then`, `func (c *C) then(h *Host, r Result) { c.text += r.Stdout; h.Do(c.text) }`, false},
		{`base.then`, `func (c C) then(h *Host, r Result) { c.seen[h.Name] = r; h.Do(c.text) }`, false},
		{`base.then`, `func (c C) then(h *Host, r Result) { c.total.n++; h.Do(c.text) }`, false},
		{`base.then`, `func (c C) then(h *Host, r Result) { c.lines = append(c.lines, r); h.Do(c.text) }`, false},
		{render, `func render(m M, r Result) T { m = maps.Clone(m); m["t"] += r.Stdout; return m }`, true},
		{render, `func render(l L, r Result) T { l = slices.Clone(l); for i := range l { l[i] = r }; return l }`, true},
		{render, `func render(m M, r Result) T { m["t"] += r.Stdout; m = maps.Clone(m); return m }`, false},
		{render, `func render(m M, r Result) T { if r.Changed { m = maps.Clone(m) }; m["t"] += r.Stdout; return m }`, false},
		{render, `func render(m M, r Result) T { old := m; m = maps.Clone(m); m = old; m["t"] += r.Stdout; return m }`, false},
		{render, `func render(m M, r Result) T { m = maps.Clone(m); m["t"].n++; return m }`, false},
		{`func(h *Host, r Result) { m := maps.Clone(base); m["t"] = r; h.Do(m) }`, ``, true},
		{`func(h *Host, r Result) { m := maps.Clone(base); m["t"].n++; h.Do(m) }`, ``, false},
		{`func(h *Host, r Result) { m := base; m["t"] = r; h.Do(m) }`, ``, false},
	} {
		source := "package p; type C struct { *stats; text string; seen M; total *T }; func (s *S) Build(p *Play) { base := load(); h.After(step, " + c.function + ") }; " + c.helper
		got := captured.Parse([]byte(source), func() [][]byte { return nil }).Functions()[1]
		if pure := got.None && !got.Acts; pure != c.pure {
			t.Errorf("%s with %s: pure is %v", c.function, c.helper, pure)
		}
	}
}
