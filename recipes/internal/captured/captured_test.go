package captured_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

func TestReads(t *testing.T) {
	for code, want := range map[string]bool{
		`var v string; <v = r.Stdout>; h.Do(F{Body: v})`:                      true,
		`v := false; <v = true>; if !v { h.Do(x) }`:                           true,
		`v := map[K]V{}; <v[h.Name] = r.Stdout>; h.Do(f(v["a"]))`:             true,
		`var v []V; <v = append(v, r)>; h.Try(func(h *Host) { f(v) })`:        true,
		`var v string; <v = r.Stdout>; <f(v)>`:                                false,
		`var v string; <v = r.Stdout>; h.Do(Deferred{Make: func() { f(v) }})`: false,
		`var v string; <v = r.Stdout>; g := func(h *Host) { f(v) }; <g(h)>`:   false,
		`var v string; <v = r.Stdout>; v = "own"; f(v)`:                       false,
		`var v string; <v = r.Stdout>; f(&v)`:                                 false,
		`var v string; <v = r.Stdout>; f(x.v, T{v: 1}); _ = v`:                false,
		`var v string; <v = r.Stdout>; for v := range x { f(v) }`:             false,
		`var v string; <v := r.Stdout; v = "">; f(v)`:                         false,
		`var err error; <err = f()>; return err`:                              false,
		`v := "default"; <v = r.Stdout; f(v)>; f(v)`:                          false,
		`v := map[K]V{}; <v[h.Name] = r.Stdout>; later(h, v)`:                 false,
		`<global = r.Stdout>; f(global)`:                                      false,

		`var v V; <v = r>; p.On("a", RoleFunc(func(h *Host) { f(v) }))`:                    true,
		`own(func(h *Host) { var v V; <v = r>; f(v) })`:                                    true,
		`var v V; <v = r>; g := RoleFunc(func(h *Host) { f(v) }); <g(h)>`:                  false,
		`var v V; <v = r>; whenChanged(h, s, func(h *Host) { f(v) })`:                      false,
		`var v V; <v = r>; g := func(h *Host, r Result) { h.Try(func(h *Host) { f(v) }) }`: false,
		`var v V; <v = r>; return func(h *Host) { f(v) }`:                                  false,
	} {
		body := strings.NewReplacer("<", "h.After(s, func(h *Host, r Result) error {", ">", "})").Replace(code)
		got := captured.Parse([]byte("package p\nfunc On(h *recipes.Host) error {"+body+"}"), nil).Reads()
		if (len(got) > 0) != want {
			t.Errorf("%s: %#v", code, got)
		}
	}
}
