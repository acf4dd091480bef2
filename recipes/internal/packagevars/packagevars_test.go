package packagevars

import (
	"slices"
	"strings"
	"testing"
)

// growingIn returns the variables for a package whose build has added steps at each h.Do.
func growingIn(build, rest string) (names []string) {
	text := `package site
import "github.com/hrun-dev/hrun/recipes"
var n, m int
var list []string
var ports = map[string]int{}
type Site struct{}
func (s Site) Build(p *recipes.Play) error { return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
` + build + "\nh.Do(task)\nreturn nil })) }\n"
	var calls []Place
	for i, line := range strings.Split(text, "\n") {
		if strings.Contains(line, "h.Do") {
			calls = append(calls, Place{"site.go", i + 1})
		}
	}
	sources := map[string][]byte{
		"site.go": []byte(text), "rest.go": []byte("package site\n" + rest),
		"gen.go": []byte("package main\nvar n string"), "broken.go": []byte("package site\nfunc {"), "empty.go": nil,
	}
	for _, found := range Growing(sources, calls) {
		names = append(names, found.Variable)
	}
	return names
}

func TestGrowing(t *testing.T) {
	for name, c := range map[string]struct{ build, rest, want string }{
		"a counter":           {build: "n++; h.Do(file.Content{Body: fmt.Sprint(n)})", want: "n"},
		"a step":              {build: "h.Do(Port{n}); n += 10", want: "n"},
		"a sum":               {build: "n = n + 1; use(n)", want: "n"},
		"a list":              {build: "list = append(list, h.Name); for _, x := range list { use(x) }", want: "list"},
		"at the front":        {build: "list = append([]string{h.Name}, list...); use(list)", want: "list"},
		"a text":              {build: `text = text + "a" + "b"; use(text)`, rest: "var text string", want: "text"},
		"an element":          {build: "ports[h.Name]++; use(ports[h.Name])", want: "ports"},
		"a field":             {build: "config.Peers = append(config.Peers, 1); use(config)", rest: "var config lib.Config", want: "config"},
		"two":                 {build: "n++; m += n; use(m)", want: "m n"},
		"one of two is reset": {build: "m = 0; n++; m++; use(n, m)", want: "n"},
		"under another test":  {build: "if h.Name != `` { n++ }; use(n)", want: "n"},
		"beside a template":   {build: "n++; if err := page.Execute(w, n); err != nil { return err }", rest: "var page = template.Must(nil)", want: "n"},
		"beside a pattern":    {build: "n++; if name.MatchString(h.Name) { use(n) }", rest: "var name *regexp.Regexp", want: "n"},
		"in a helper":         {build: "use(next())", rest: "func next() int { n++; return n }", want: "n"},
		"in a method":         {build: "use(s.next())", rest: "func (Site) next() int { n++; return n }", want: "n"},
		"in a generic method": {build: "use(box[int]{}.next())", rest: "type box[T any] struct{}\nfunc (box[T]) next() int { n++; return n }", want: "n"},
		"in a role":           {build: "h.Include(db{})", rest: "type db struct{}\nfunc (*db) On(h *recipes.Host) error { n++; return use(n) }", want: "n"},
		"in a role variable":  {build: "h.Include(db)", rest: "var db = recipes.RoleFunc(func(h *recipes.Host) error { n++; return use(n) })", want: "n"},
		"read in After":       {build: "n++; h.After(s, func(h *recipes.Host, r recipes.Result) error { return use(n) })", want: "n"},
		"reset only by main":  {build: "n++; use(n)", rest: "func main() { n = 0 }", want: "n"},

		"never read":                 {build: "list = append(list, h.Name)", rest: "func report() { use(list) }"},
		"a local namesake":           {build: "n := 0; n++; use(n)"},
		"a copy":                     {build: "all := append(list, h.Name); use(all, list)"},
		"reset":                      {build: "list = nil; list = append(list, h.Name); use(list)"},
		"truncated":                  {build: "list = append(list[:0], h.Name); use(list)"},
		"reset by a helper":          {build: "reset(); n++; use(n)", rest: "func reset() { n = 0 }"},
		"reset by a method":          {build: "pool.reset(); pool.n++; use(pool.n)", rest: "var pool lib.Pool"},
		"reset through an interface": {build: "var r resetter; r.reset(); n++; use(n)", rest: "type resetter interface{ reset() }\ntype pool struct{}\nfunc (pool) reset() { n = 0 }"},
		"reset through an import":    {build: "var r lib.Resetter; r.Reset(); n++; use(n)", rest: "type pool struct{}\nfunc (pool) Reset() { n = 0 }"},
		"reset by address":           {build: "reset(&n); n++; use(n)"},
		"cleared":                    {build: "clear(ports); ports[h.Name]++; use(ports)"},
		"balanced":                   {build: "n++; defer func() { n-- }(); use(n)"},
		"only if missing":            {build: "if !slices.Contains(list, h.Name) { list = append(list, h.Name) }; use(list)"},
		"a search in a helper":       {build: "if !has(h.Name) { list = append(list, h.Name) }; use(list)", rest: "func has(name string) bool { return lib.Has(list, name) }"},
		"a search in a loop":         {build: "for _, x := range list { if x == h.Name { return nil } }; list = append(list, h.Name)"},
		"an earlier search":          {build: "i := slices.Index(list, h.Name); if i < 0 { list = append(list, h.Name) }"},
		"a set of its own":           {build: "if seen.add(h.Name) { n++ }; use(n)", rest: "var seen set\ntype set struct{}\nfunc (*set) add(string) bool { return true }"},
		"remembered":                 {build: "port, known := ports[h.Name]; if !known { n++; port = n; ports[h.Name] = n }; use(port)"},
		"behind a flag":              {build: "if !done { done = true; add() }; use(n)", rest: "var done bool\nfunc add() { n++ }"},
		"once":                       {build: "once.Do(func() { n++ }); use(n)", rest: "var once sync.Once"},
		"a cached value":             {build: "use(id(), n)", rest: "var id = sync.OnceValue(func() int { n++; return n })"},
		"in init":                    {build: "use(list)", rest: "func init() { list = append(list, `a`) }"},
		"in another recipe":          {build: "use(n)", rest: "type Other struct{}\nfunc (Other) Build(p *recipes.Play) error { n++; return use(n) }"},
		"kept by After":              {build: "use(list); h.After(s, func(h *recipes.Host, r recipes.Result) error { return keep(r) })", rest: "func keep(r recipes.Result) error { list = append(list, r.Stdout) }"},
	} {
		got := growingIn(c.build, c.rest)
		slices.Sort(got)
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestGrowingNamesTheFirstAdditionOfTheBuild(t *testing.T) {
	const text = `package main
var attempts, port int
func main() {
	attempts++
	apply(attempts, recipes.RoleFunc(func(h *recipes.Host) error {
		port++
		port++
		h.Do(listen(port, attempts))
	}))
}`
	got := Growing(map[string][]byte{"main.go": []byte(text)}, []Place{{"main.go", 8}})
	if want := []Addition{{Place{"main.go", 6}, "port"}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestGrowingVariablesOfMain(t *testing.T) {
	for name, c := range map[string]struct{ function, before, build, want string }{
		"a counter":           {"main", "port := 8000", "port++", "port"},
		"a declaration":       {"main", "var port, other int", "port++", "port"},
		"in a helper":         {"main", "port := 0; next := func() { port++ }", "next()", "port"},
		"reset":               {"main", "port := 0", "port = 8000; port++", ""},
		"of the build":        {"main", "", "port := 8000; port++", ""},
		"of a helper":         {"main", "port := 0; sum := func() { port := 0; port++; use(port) }", "sum()", ""},
		"behind a flag":       {"main", "port, done := 0, false", "if !done { done = true; port++ }", ""},
		"beside a flag":       {"main", "port, ok := 0, false", "ok = find(); if ok { use() }; last++; use(last)", "last"},
		"of another function": {"newRole", "port := 8000", "port++", ""},
	} {
		text := "package main; var last int\nfunc " + c.function + "() { " + c.before + "\napply(func(p *recipes.Play) error { " + c.build + "; p.On(port) }) }"
		var got []string
		for _, found := range Growing(map[string][]byte{"main.go": []byte(text)}, []Place{{"main.go", 3}}) {
			got = append(got, found.Variable)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestGrowingWithoutSource(t *testing.T) {
	if got := Growing(nil, []Place{{"main.go", 8}}); got != nil {
		t.Errorf("got %v", got)
	}
}
