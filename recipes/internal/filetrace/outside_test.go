package filetrace

import (
	"fmt"
	"testing"
)

const aroundAfter = `package app
import ("os"; "github.com/hrun-dev/hrun/recipes"; "example.com/lib"; "example.com/other")
var home, initial = os.Getenv("HOME"), version()
func version() string { return lib.Get("version") }
func (a *App) On(h *recipes.Host) error {
	raw, _ := os.ReadFile("conf"); h.Do(raw); %s
	h.After(step, func(h *recipes.Host, r recipes.Result) error { %s })
}`

func TestFileOutsideThePackage(t *testing.T) {
	for _, c := range []struct {
		build, after string
		want         bool
	}{
		{`lib.Init("conf")`, `h.Do(lib.Get("version"))`, true},
		{`lib.Init("conf")`, `h.Do(lib.String("version"))`, true},
		{`lib.Init("conf")`, `h.Do(lib.Config.Version)`, true},
		{`lib.Init("conf")`, `h.Do(other.Get("version"))`, true},
		{`lib.Init("conf")`, `h.Do(a.Settings.Get("version"))`, true},
		{`lib.Init("conf")`, `h.Do(version())`, true},
		{`lib.Init("conf")`, `return lib.Install(h)`, true},
		{`lib.Init("conf")`, `var c Config; lib.Unmarshal(&c); h.Do(c)`, true},
		{`found, _ := lib.Load("conf")`, `h.Do(lib.Get("version"))`, true},
		{`lib.Set("version", raw)`, `h.Do(lib.Get("version"))`, true},

		{`h.Do(a.Store.Get("conf"))`, `h.Do(a.Store.Get("conf"))`, false},
		{`h.Do(lib.Quote("a"))`, `h.Do(lib.Quote(r.Stdout))`, false},
		{``, `h.Do(lib.Get("version"), os.Getenv("VERSION"))`, false},
		{`lib.Info("building"); a.Role(h); os.Setenv("A", "b")`, `h.Do(lib.Get("version"))`, false},
		{`lib.Init("conf")`, `h.Do(home, initial, lib.Task{})`, false},
		{`lib.Init("conf")`, `h.Do(recipes.Must(os.ReadFile("conf")))`, false},
		{`lib.Init("conf")`, `lib.Count(h.Name)`, false},
	} {
		found := Calls(map[string][]byte{"app.go": fmt.Appendf(nil, aroundAfter, c.build, c.after)}, Possible)
		got := found[Call{File: "app.go", Line: 7, After: true}]
		if got != c.want || len(found) == 0 {
			t.Errorf("%s, then %s: got %v", c.build, c.after, found)
		}
	}
}

func TestFileInTheEnvironment(t *testing.T) {
	for after, holds := range map[string]bool{`h.Do(v)`: true, `h.Do(os.ExpandEnv("$VERSION"))`: true, `h.Do(home)`: false} {
		source := fmt.Appendf(nil, aroundAfter, `lib.Init("conf"); v := os.Getenv("VERSION")`, after)
		for reads, want := range map[Reads]bool{Possible: false, WithEnvironment: holds} {
			got := Calls(map[string][]byte{"app.go": source}, reads)[Call{File: "app.go", Line: 7, After: true}]
			if got != want {
				t.Errorf("%s, with reads %v: got %v", after, reads, got)
			}
		}
	}
}
