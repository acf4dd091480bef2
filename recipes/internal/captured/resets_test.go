package captured_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

func TestWhetherAnotherBuildLeavesTheResults(t *testing.T) {
	for _, c := range []struct {
		build, after   string
		lasts, doubles bool
	}{
		{`s.handler = h.Handler()`, `s.v[h.Name] = r`, true, false},
		{`if s.v == nil { s.v = M{} }`, `s.v[h.Name] = r`, true, false},
		{`s.mu.Lock()`, `s.mu.Lock(); s.v = append(s.v, r)`, true, true},
		{`s.v = M{}`, `s.v[h.Name] = r`, false, false},
		{`s.v = nil`, `s.v = append(s.v, r)`, false, false},
		{`s.v = M{}`, `s.v[h.Name] = r; s.n++`, false, true},
		{`s.v[h.Name] = &Row{}`, `row := s.v[h.Name]; row.v = r`, false, false},
		{`row := &Row{}; s.rows[h.Name] = row`, `row.n++`, false, false},
		{`s.report = report.New()`, `s.report.Record(h, r)`, false, false},
		{`s.text.Reset()`, `s.n++; s.text.WriteString(r.Stdout)`, false, true},
		{`s.text.Reset()`, `fmt.Fprint(&s.text, r.Stdout)`, false, false},
	} {
		source := "package p; func (s *S) Build(p *Play) { " + c.build + "; h.After(step, func(h *Host, r Result) {" + c.after + "}) }"
		got := captured.Parse([]byte(source), func() [][]byte { return nil }).Functions()[1]
		if !got.Known() || got.Lasts != c.lasts || got.Doubles != c.doubles {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
