package filetrace

import (
	"strings"
	"testing"
)

const sibling = `package app

func version() string { return string(must(os.ReadFile("VERSION"))) }

var templates embed.FS

func render(port int) string { return fmt.Sprint(port) }

func New() {
	text, _ := os.ReadFile("input")
	run(App{Input: text})
}
`

const recipe = `package app

func (a *App) Build(p *recipes.Play) error {
	raw, err := os.ReadFile("conf")
	h.Do(err) // no
	a.body, a.name = string(raw), "app"
	h.Do(file.Content{Body: a.body}) // yes
	h.Do(other.Body, a.name) // no
	h.Do(a.Input) // no
	h.Do(version()) // yes
	h.Do(file.Local("app")) // no
	h.Do(command.Local("app.sh")) // yes
	h.Do(a.cache.Load("key"), render(80), templates.ReadFile("conf"), files.RenderFS(templates, "conf")) // no
	json.Unmarshal(raw, &settings)
	for _, user := range settings.Users {
		h.Do(user) // yes
	}
	current := func() []byte { return must(os.ReadFile("conf")) }
	var step = h.Task(raw)
	h.After(step, func(h *recipes.Host, r recipes.Result) error { // no
		raw, _ := os.ReadFile("conf")
		h.Do(raw, version(), current(), h.Name) // no
	})
	h.After(other, a.then) // yes
	h.After(h.Task(raw), report) // no
	install("app", raw)
	p.On("web", role{Text: raw, Name: raw})
}

func (a *App) then(h *recipes.Host, r recipes.Result) error { return use(a.body) }

func install(raw, text string) {
	h.Do(raw) // no
	h.Do(text) // yes
}

func (r role) On(h *recipes.Host) {
	h.Do(r.Text) // yes
}
`

const withUnknownCode = `package app

import (
	"fmt"
	"math/rand/v2"
	"os"
	clock "time"

	"github.com/hrun-dev/hrun/recipes"
	"shop/strings"
)

func (a *App) Build(p *recipes.Play) error {
	h.Do(version()) // yes
	h.Do(strings.Settings()) // yes
	h.Do(strings.Decode[T]("conf")) // yes
	h.Do(os.Stat("conf")) // yes
	h.Do(a.Store.Get("conf")) // yes
	h.Do(a.fetch()) // yes
	store, get := a.Store, a.Getter
	h.Do(store.Get("conf")) // yes
	h.Do(get()) // yes
	h.Do(fmt.Sprint(len(a.Name), rand.Int()), os.Getenv("USER"), clock.Now().UTC(), a.Timeout.String()) // no
	h.Do(a.label(), os.Hostname(), string(a.Name), templates.ReadFile("conf")) // no
	for _, host := range recipes.Must(p.Inventory.Group("db")) {
		h.Do(host.Var("port")) // no
	}
	h.After(step, func(h *recipes.Host, r recipes.Result) error { // no
		h.Do(os.Stat("conf")) // no
	})
}

func (a *App) fetch() string { return a.Store.Get("conf") }

func (a *App) label() string { return fmt.Sprint(a.Name) }
`

func TestCalls(t *testing.T) {
	for reads, source := range map[Reads]string{Named: recipe, Possible: withUnknownCode} {
		found := Calls(map[string][]byte{"app.go": []byte(source), "sibling.go": []byte(sibling), "bad.go": []byte("not Go")}, reads)
		for i, line := range strings.Split(source, "\n") {
			_, want, marked := strings.Cut(line, " // ")
			got := found[Call{"app.go", i + 1, strings.Contains(line, "After")}]
			if marked && got != (want == "yes") {
				t.Errorf("got %v for %s", got, line)
			}
		}
	}
}

func TestCallsOfSeveralFiles(t *testing.T) {
	found := Calls(map[string][]byte{
		"a.go":     []byte("//line /src/a.go:1\npackage app; func ship(h *Host) { h.Do(text) }"),
		"b.go":     []byte(`package app; var text []byte; func build(p *Play) { text, _ = os.ReadFile("conf") }`),
		"c.go":     []byte(`package app; func show(h *Host) { h.Do(text) }; func unfinished() () { return g() }`),
		"other.go": []byte(`package main; func ship(h *Host) { h.Do(text) }`),
	}, Named)
	if len(found) != 2 || !found[Call{File: "a.go", Line: 1}] || !found[Call{File: "c.go", Line: 1}] {
		t.Errorf("got %v", found)
	}
}
