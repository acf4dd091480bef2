package captured_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

// besides returns the function of After in a recipe of type S, whose package has other code in a second file.
// Only a file that mentions a target or a Build is read, so the second ends with a comment.
func besides(build, after, other string) captured.Function {
	source := "package p; func (s *S) Build(p *Play) { " + build + "; h.After(step, func(h *Host, r Result) {" + after + "}) }"
	return captured.Parse([]byte(source), func() [][]byte { return [][]byte{[]byte("package p; " + other + " // v")} }).Functions()[1]
}

func TestResetOfANamesake(t *testing.T) {
	const collect, count = `s.v = append(s.v, r)`, `m[h.Name]++`
	for name, c := range map[string]struct {
		build, after, other string
		lasts               bool
	}{
		"another receiver":           {``, collect, `func (s O) Build(p *Play) { option(&s) }`, true},
		"another receiver, replaced": {``, collect, `func (s *O) Build(p *Play) { *s = O{} }`, true},
		"a receiver like the result": {``, `s.done(r.Stdout)`, `func (r O) Build(p *Play) { option(&r) }`, true},
		"a local map":                {``, count, `func (o O) Build(p *Play) { m := M{}; m["a"] = 1 }`, true},

		"its own receiver":          {`option(s)`, collect, ``, false},
		"a method of its type":      {`s.reset()`, collect, `func (s *S) reset() { *s = S{} }`, false},
		"a method of a field":       {`s.reset()`, collect, `type S struct{ O }; func (s *O) reset() { *s = O{} }`, false},
		"a parameter":               {`prepare(p, s)`, collect, `func prepare(p *Play, s *S) { *s = S{} }`, false},
		"a field":                   {``, collect, `func (o O) Build(p *Play) { v := M{}; o.shared.v = v }`, false},
		"a field in a variable":     {``, count, `func (o O) Build(p *Play) { m := o.shared; clear(m) }`, false},
		"a package variable":        {``, count, `func (o O) Build(p *Play) { clear(m) }`, false},
		"one that is partly hidden": {``, count, `var m M; func (o O) Build(p *Play) { clear(m); { m := M{} } }`, false},
		"a recipe that has it":      {``, collect, `type O struct{ all []part }; type part struct{ *S }; func (s *O) Build(p *Play) { option(s) }`, false},
		"a recipe that builds any":  {``, collect, `func (s *O) Build(p *Play) { option(s); s.inner.Build(p) }`, false},
		"a recipe with any role":    {``, collect, `type O struct{ role recipes.Role }; func (s *O) Build(p *Play) { option(s) }`, false},
		"a recipe with a function":  {``, collect, `type O struct{ then func(*Play) }; func (s *O) Build(p *Play) { option(s) }`, false},
		"a recipe that it builds":   {`s.inner.Build(p)`, collect, `func (s *O) Build(p *Play) { option(s) }`, false},
	} {
		if got := besides(c.build, c.after, c.other); got.Lasts != c.lasts {
			t.Errorf("%s: Lasts is %t", name, got.Lasts)
		}
	}
}

func TestReadOfANamesake(t *testing.T) {
	for _, c := range []struct{ after, other, field string }{
		{`m[h.Name] = r`, `func (o O) Build(p *Play) { m := M{}; use(m["a"]) }`, ""},
		{`m[h.Name] = r`, `func (o O) Build(p *Play) { m := M{}; add(p, S{m}); use(m["a"]) }`, "m"},
		{`m[h.Name] = r`, `func (o O) Build(p *Play) { use(m["a"]) }`, "m"},
		{`s.V = r`, `func (s O) Build(p *Play) { files.Render(text, s) }`, ""},
		{`s.V = r`, `type O struct{ *S }; func (s O) Build(p *Play) { files.Render(text, s) }`, "V"},
		{`s.V = r`, `func (s O) Build(p *Play) { use(s.V) }`, "V"},
	} {
		if got := besides("", c.after, c.other); got.Field != c.field {
			t.Errorf("%+v: got %q", c, got.Field)
		}
	}
}

func TestNamesakeThatACommonCallerPassesOn(t *testing.T) {
	const helper = `package p; func count(h *Host, m map[string]Result) { h.After(step, func(h *Host, r Result) { m[h.Name] = r }) }`
	const caller = `package p; type M map[string]Result
func (o O) Build(p *Play) { all := M{}; count(p.h, all); all.publish(p) }
func (m M) publish(p *Play) { use(m["a"]) }`
	fn := captured.Parse([]byte(helper), func() [][]byte { return [][]byte{[]byte(caller)} }).Functions()[1]
	if fn.Field != "m" {
		t.Errorf("the build reads %q", fn.Field)
	}
}
