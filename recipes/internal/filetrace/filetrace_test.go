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

func TestLines(t *testing.T) {
	found := Lines([]byte(recipe), [][]byte{[]byte(sibling), []byte("not Go")})
	for i, line := range strings.Split(recipe, "\n") {
		_, want, marked := strings.Cut(line, " // ")
		if marked && found[i+1] != (want == "yes") {
			t.Errorf("got %v for %s", found[i+1], line)
		}
	}
}
