package filetrace

import (
	"fmt"
	"testing"
)

// orderOf takes the statements of Build, those of its function of After on line 2, and those of a role on line 3.
func orderOf(build, after, role string) Order {
	const format = `package app; import "github.com/hrun-dev/hrun/recipes"; func (a *App) Build(p *recipes.Play) error { %s
		h.After(step, func(h *recipes.Host, r recipes.Result) error { use(v); %s }) }
		func (r *role) On(h *recipes.Host) { %s }
		func read() string { return must(os.ReadFile("conf")) }
		func compile(p *recipes.Play) { p.Stage("s") }
		func guard(h *recipes.Host) { h.Try(f).Rescue(g) }
		func drain(p *recipes.Play) error { if skip { return nil }; return p.On("lb") }`
	return OrderAfter(map[string][]byte{"app.go": fmt.Appendf(nil, format, build, after, role)}, 1)
}

func TestEarlyReads(t *testing.T) {
	for build, want := range map[string]bool{
		`p.Stage("s"); v := read()`:                                        false,
		`compile(p); v := file.Local("app")`:                               false,
		`if err := p.On("s"); err != nil { return err }; v := read()`:      false,
		`v := read(); compile(p)`:                                          true,
		`v := file.Local("app"); compile(p)`:                               true,
		`_, err := os.Stat("key"); compile(p); v := read()`:                true,
		`if a.Drain { p.On("lb") }; v := read(); compile(p)`:               true,
		`drain(p); v := read(); compile(p)`:                                true,
		`var v string; p.Stage("s", func(h *recipes.Host) { v = read() })`: true,
	} {
		o := orderOf(build, "", "")
		if o.Early["app.go"] != want || !o.HasFile[Call{"app.go", 2, true}] {
			t.Errorf("%s: early: %v, calls with a file: %v", build, o.Early["app.go"], o.HasFile)
		}
	}
}

func TestReadsOfARole(t *testing.T) {
	for role, want := range map[string][2]bool{
		`h.Do(task)`:                 {false, false},
		`text := read(); h.Do(text)`: {false, true},
		`r.saved = read()`:           {true, true},
	} {
		o := orderOf(`compile(p)`, "", role)
		if got := [...]bool{o.Early["app.go"], o.InReader[Call{File: "app.go", Line: 3}]}; got != want {
			t.Errorf("got %v for %s", got, role)
		}
	}
}

func TestFunctionThatMayRestore(t *testing.T) {
	for after, want := range map[string]bool{`h.Do(v)`: false, `h.DoOn(control, v)`: true, `guard(h)`: true} {
		if orderOf(`compile(p)`, after, "").MayRestore[Call{"app.go", 2, true}] != want {
			t.Errorf("want %v for %s", want, after)
		}
	}
}

func TestListedAfter(t *testing.T) {
	const source = `package app; func (r Role) On(h *recipes.Host) { before := list()
		h.Do(generate)
		for _, name := range list() { h.Do(name) }
		for _, name2 := range before { h.Do(name2) }
		h.Do(constant) }
		func list() []string { return must(filepath.Glob("*")) }`
	got := ListedAfter(map[string][]byte{"app.go": []byte(source)}, Call{File: "app.go", Line: 2})
	if len(got) != 1 || !got[Call{File: "app.go", Line: 3}] {
		t.Errorf("got %v", got)
	}
}
