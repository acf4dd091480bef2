package captured_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

func TestFindEffects(t *testing.T) {
	for code, want := range map[string]captured.Effects{
		`h.Do(&T{s.v}); install(h)`:  {None: true},
		`t := T{}; t.v = 1; _ = t`:   {None: true},
		`local = r.Stdout`:           {},
		`s.mark()`:                   {},
		`s.used++`:                   {},
		`global = r.Stdout`:          {Field: "global", Repeatable: true},
		`*local = r.Stdout`:          {Field: "local", Repeatable: true},
		`s.m[h.Name] = r.Stdout`:     {Field: "m", Repeatable: true},
		`return parse(r, &s.v)`:      {Field: "v", Repeatable: true},
		`s.used = append(s.used, r)`: {Field: "used", Repeatable: true},
		`s.log = append(s.log, r)`:   {Field: "log"},
		`s.v = r; fmt.Println(r)`:    {Field: "v"},
	} {
		got, found := captured.FindEffects([]byte("package p; func (s *S) On(h *Host) { local := s.used; h.After(step, func(h *Host, r Result) {" + code + "}) }"))[1]
		if !found || got != want {
			t.Errorf("%s: %+v, want %+v", code, got, want)
		}
	}
}
