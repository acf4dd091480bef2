package filetrace

import (
	"strings"
	"testing"
)

const sibling = `package app

func version() string { return string(must(os.ReadFile("VERSION"))) }

func main() {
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
	h.Do(a.count.Load(), ready("web")) // no
	json.Unmarshal(raw, &settings)
	for _, user := range settings.Users {
		h.Do(user) // yes
	}
	var step = h.Task(raw)
	h.After(step, func(h *recipes.Host, r recipes.Result) error { // no
		fresh, _ := os.ReadFile("conf")
		h.Do(fresh, version()) // no
	})
	h.After(other, a.then) // yes
	install("app", raw)
	p.On("web", role{Text: raw})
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
