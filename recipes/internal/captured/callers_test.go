package captured_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
)

type release struct{ name string }

func (rel *release) rename(name string) { rel.name = name }

func (rel *release) adopt(_ *recipes.Host, r recipes.Result) error {
	rel.rename(r.Stdout)
	return nil
}

func TestValueThatAfterSetsIndirectly(t *testing.T) {
	for name, r := range map[string]recipe{
		"callback": func(p *recipes.Play) {
			var a string
			stage(p, "first", func(h *recipes.Host) {
				withOutput(h, func(output string) { a = output })
			})
			use(p, a)
		},
		"named callback": func(p *recipes.Play) {
			var b []string
			add := func(output string) { b = append(b, output) }
			stage(p, "first", func(h *recipes.Host) { withOutput(h, add) })
			use(p, b)
		},
		"method as callback": func(p *recipes.Play) {
			c := &release{}
			stage(p, "first", func(h *recipes.Host) { withOutput(h, c.rename) })
			use(p, c.name)
		},
		"called method": func(p *recipes.Play) {
			d := &release{}
			stage(p, "first", func(h *recipes.Host) {
				h.After(h.Task(script("read", "")), func(h *recipes.Host, r recipes.Result) error { return d.adopt(h, r) })
			})
			use(p, d.name)
		},
		"method that calls another": func(p *recipes.Play) {
			n := &release{}
			stage(p, "first", func(h *recipes.Host) { h.After(h.Task(script("read", "")), n.adopt) })
			use(p, n.name)
		},
		"pointer": func(p *recipes.Play) {
			var e string
			stage(p, "first", func(h *recipes.Host) { readInto(h, &e) })
			use(p, e)
		},
		"pointer to a list": func(p *recipes.Play) {
			var f []string
			stage(p, "first", func(h *recipes.Host) { appendTo(h, &f) })
			use(p, f)
		},
		"pointer that is passed on": func(p *recipes.Play) {
			var g release
			stage(p, "first", func(h *recipes.Host) { scanInto(h, &g.name) })
			use(p, g.name)
		},
		"returned pointer": func(p *recipes.Play) {
			var i *string
			stage(p, "first", func(h *recipes.Host) { i = readLater(h) })
			use(p, *i)
		},
		"returned function": func(p *recipes.Play) {
			var j string
			stage(p, "first", func(h *recipes.Host) { h.After(h.Task(script("read", "")), storeIn(&j)) })
			use(p, j)
		},
		"field of a role": func(p *recipes.Play) {
			k := &reader{ByHost: map[string]string{}}
			p.Stage("first", p.Inventory.Hosts(), k)
			use(p, k.Last)
		},
		"map of a role": func(p *recipes.Play) {
			m := map[string]string{}
			p.Stage("first", p.Inventory.Hosts(), &reader{ByHost: m})
			use(p, m["a"])
		},
		"nested": func(p *recipes.Play) {
			o := &release{}
			stage(p, "first", func(h *recipes.Host) {
				h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
					h.After(h.Task(script("read", "")), func(_ *recipes.Host, r recipes.Result) error {
						o.name = r.Stdout
						return nil
					})
					return nil
				})
			})
			use(p, o.name)
		},
		"equal tasks": func(p *recipes.Play) {
			var q string
			stage(p, "first", func(h *recipes.Host) {
				for range 2 {
					readInto(h, &q)
				}
			})
			use(p, q)
		},
		"through a buffer": func(p *recipes.Play) {
			var w string
			var text strings.Builder
			stage(p, "first", func(h *recipes.Host) { readInto(h, &w) })
			text.WriteString(w)
			use(p, text.String())
		},
		"through a closure": func(p *recipes.Play) {
			var x string
			ship := func(version string) { use(p, version) }
			stage(p, "first", func(h *recipes.Host) { readInto(h, &x) })
			ship(x)
		},
		"last stage": func(p *recipes.Play) {
			var u string
			stage(p, "first", func(h *recipes.Host) { readInto(h, &u) })
			if u != "" {
				use(p, "")
			}
		},
		"error": func(p *recipes.Play) {
			var v string
			stage(p, "first", func(h *recipes.Host) { readInto(h, &v) })
			if v != "" {
				p.AddError(errors.New("too old"))
			}
			use(p, "")
		},
	} {
		t.Run(name, func(t *testing.T) {
			refusal, warnings := simulate(t, r)
			if !strings.Contains(refusal, "a function of After has set") {
				t.Errorf("refusal: %q; warnings: %q", refusal, warnings)
			}
		})
	}
}
