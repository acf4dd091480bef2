package filetrace

import (
	"fmt"
	"testing"
)

func TestReadsAfter(t *testing.T) {
	const format = `package app; func (a *App) Build(p *recipes.Play) error { %s
		h.After(step, func(h *recipes.Host, r recipes.Result) error { return use(v) }) }
		func read() string { return must(os.ReadFile("conf")) }
		func (r backup) On(h *recipes.Host) { saved = os.ReadFile("conf") }
		func compile(p *recipes.Play) { p.Stage("s") }
		func drain(p *recipes.Play) error { if skip { return nil }; return p.On("lb") }`
	for code, want := range map[string]bool{
		`p.Stage("s"); v := read()`:                                        true,
		`compile(p); v := file.Local("app")`:                               true,
		`if err := p.On("s"); err != nil { return err }; v := read()`:      true,
		`other := os.ReadFile("other"); compile(p); v := read()`:           true,
		`p.Stage("s", backup{}); v := saved`:                               false,
		`v := read(); compile(p)`:                                          false,
		`v := file.Local("app"); compile(p)`:                               false,
		`old := os.Stat("key"); compile(p); v := old + read()`:             false,
		`if a.Drain { p.On("lb") }; v := read(); compile(p)`:               false,
		`drain(p); v := read(); compile(p)`:                                false,
		`var v string; p.Stage("s", func(h *recipes.Host) { v = read() })`: false,
	} {
		after, hasFile := ReadsAfter(map[string][]byte{"app.go": fmt.Appendf(nil, format, code)}, 1)[Call{"app.go", 2, true}]
		if !hasFile || after != want {
			t.Errorf("got %v and %v for %s", after, hasFile, code)
		}
	}
}
