package filetrace

import (
	"fmt"
	"slices"
	"testing"
)

// cachesIn takes declarations, and statements that set v after one stage. Line 2 uses v, and line 3 another file.
func cachesIn(t *testing.T, declarations, build string) []Cache {
	const format = `package app; func (a *App) Build(p *recipes.Play) error { p.On("build"); %s
		h.Do(v)
		h.Do(read("other")) }
		func read(name string) string { return must(os.ReadFile(name)) }
		%s`
	sources := map[string][]byte{"app.go": fmt.Appendf(nil, format, build, declarations)}
	if len(parse(sources)) == 0 {
		t.Fatalf("invalid Go: %s", sources["app.go"])
	}
	return Caches(sources)
}

const (
	onceValue = `var get = sync.OnceValue(func() string { return read("conf") })`
	lazyType  = `func (l *lazy) get() string { l.once.Do(func() { l.text = read("conf") }); return l.text }`
)

func TestCaches(t *testing.T) {
	for _, c := range []struct{ declarations, build, owner string }{
		{onceValue, `v := get()`, ""},
		{`var get = sync.OnceValues(load); func load() ([]byte, error) { return os.ReadFile("conf") }`, `v, err := get()`, ""},
		{`func New() *App { return &App{get: sync.OnceValue(func() string { return read("conf") })} }`, `v := a.get()`, ""},
		{`var once sync.Once; var v Config`, `once.Do(func() { json.Unmarshal(read("conf"), &v) })`, ""},
		{`func (a *App) load() { a.text = read("conf") }`, `a.once.Do(a.load); v := a.text`, "App"},
		{``, `if a.Version == "" { a.Version = read("conf") }; v := a.Version`, "App"},
		{``, `if !a.loaded { a.loaded = true; a.text = read("conf") }; v := a.text`, "App"},
		{`var seen map[string]string`, `v, ok := seen["k"]; if !ok { v = read("conf"); seen["k"] = v }`, ""},
		{`var seen map[string]string; func get(k string) string { if s, ok := seen[k]; ok { return s }; seen[k] = read(k); return seen[k] }`, `v := get("conf")`, ""},
		{`var seen map[string]string`, `for _, k := range []string{"conf"} { if seen[k] == "" { seen[k] = read(k) } }; v := seen`, ""},
		{`var conf lazy;` + lazyType, `v := conf.get()`, ""},
	} {
		all := cachesIn(t, c.declarations, c.build)
		if len(all) != 1 {
			t.Errorf("%d caches in %s", len(all), c)
			continue
		}
		got := all[0]
		paths, complete := got.Paths(Inputs{})
		reachesOnlyV := got.Calls[Call{File: "app.go", Line: 2}] && !got.Calls[Call{File: "app.go", Line: 3}]
		if !reachesOnlyV || got.Owner != c.owner || got.StagesBefore != 1 || !complete || !slices.Equal(paths, []string{"conf"}) {
			t.Errorf("%s: calls %v, owner %q, %d stages, paths %q, complete: %v", c, got.Calls, got.Owner, got.StagesBefore, paths, complete)
		}
	}
}

func TestCodeThatIsNoCache(t *testing.T) {
	for _, c := range []struct{ declarations, build string }{
		{``, onceValue + `; v := get()`},
		{``, `var once sync.Once; var v string; once.Do(func() { v = read("conf") })`},
		{``, `v := a.Version; if v == "" { v = read("conf") }`},
		{``, `if a.Verbose { a.text = read("conf") }; v := a.text`},
		{``, `a.text = ""; if a.text == "" { a.text = read("conf") }; v := a.text`},
		{`func (a App) get() string { if a.text == "" { a.text = read("conf") }; return a.text }`, `v := a.get()`},
		{lazyType, `conf := &lazy{}; v := conf.get()`},
		{`var get = sync.OnceValue(rand.Text)`, `v := get()`},
		{`var v string; func main() { if v == "" { v = read("conf") } }`, ``},
	} {
		if all := cachesIn(t, c.declarations, c.build); len(all) > 0 {
			t.Errorf("a cache in %s", c)
		}
	}
}

func TestStagesBeforeACache(t *testing.T) {
	const helpers = `; func compile(p *recipes.Play) { p.Stage("s") }; func check(p *recipes.Play) { check(p) }`
	for build, want := range map[string]int{
		`v := get(); p.On("web"); use(get())`:            1,
		`p.On("web", func(h *recipes.Host) { get() })`:   1,
		`check(p); p.Warn("text"); v := get()`:           1,
		`compile(p); p.StageOnce("migrate"); v := get()`: 3,
		``: 0,
	} {
		if got := cachesIn(t, onceValue+helpers, build)[0].StagesBefore; got != want {
			t.Errorf("%d stages in %s", got, build)
		}
	}
}

func TestPathsOfACache(t *testing.T) {
	t.Setenv("OUT", "/out")
	in := Inputs{Dir: "/src", Fields: func(name string) []string { return map[string][]string{"Dir": {"/a", "/b"}}[name] }}
	for expr, want := range map[string]string{
		`p.Path(dist + "/conf")`:       "[/src/dist/conf] true",
		`p.Path("/conf")`:              "[/conf] true",
		`filepath.Join(a.Dir, "conf")`: "[/a/conf /b/conf] true",
		`os.Getenv("OUT") + "/conf"`:   "[/out/conf] true",
		`filepath.Join(a.Other, "..")`: "[] false",
		`other.Dir`:                    "[] false",
		`"dist/*"`:                     "[] false",
		`find()`:                       "[] false",
		`cycle`:                        "[] false",
	} {
		all := cachesIn(t, `const dist = "dist"; var cycle = cycle + "x"`, `if a.text == "" { a.text = read(`+expr+`) }`)
		if got := fmt.Sprint(all[0].Paths(in)); got != want {
			t.Errorf("%s gives %s", expr, got)
		}
	}
}
