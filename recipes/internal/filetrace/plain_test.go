package filetrace_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/filetrace"
)

func TestPathsOfAPlainRead(t *testing.T) {
	const build = "func (r Recipe) Build(p *recipes.Play) { "
	in := filetrace.Inputs{
		Dir:      "/src",
		Fields:   func(string) []string { return []string{"/dir"} },
		IsRecipe: func(name string) bool { return name == "Recipe" },
	}
	for code, want := range map[string]string{
		build + `os.ReadFile(p.Path("a")) }`:                                            "/src/a",
		build + `name := r.Dir + "/a"; command.Local(name) }`:                           "/dir/a",
		build + `files.RenderFile("a", r, "b") }`:                                       "a b",
		build + `os.ReadFile(name) }; const name = "a"`:                                 "a",
		build + `os.ReadFile(name) }; var name = "a"`:                                   "",
		build + `files.RenderFile("a", r, parts()...) }`:                                "",
		build + `r.Dir = find(); os.ReadFile(r.Dir) }`:                                  "",
		build + `name := "a"; load(&name); os.ReadFile(name) }`:                         "",
		build + `name := "a"; for _, name := range all { os.ReadFile(name) } }`:         "",
		build + `Read("a") }; func Read(name string) { os.ReadFile(name) }`:             "",
		build + `var end string; if r.Prod { end = ".prod" }; os.ReadFile("a" + end) }`: "",
		build + `r = r.other(); os.ReadFile(r.Dir) }`:                                   "",
		build + `os.ReadFile(r.Dir); Recipe{Dir: "b"}.Build(p) }`:                       "",
		build + `os.Chdir(r.Dir); os.ReadFile("a") }`:                                   "a /dir/a",
		build + `os.Chdir(find()); os.ReadFile("a") }`:                                  "",
		build + `os.Chdir(find()); os.ReadFile("/a") }`:                                 "/a",
		build + `os.ReadFile("a") }; func main() { os.Chdir(find()) }`:                  "a",
		build + `os.Setenv("TOP_", "/b"); os.ReadFile(os.Getenv("TOP_") + "/a") }`:      "/a /b/a",
		build + `os.Setenv("TOP_", find()); os.ReadFile(os.Getenv("TOP_")) }`:           "",
		build + `os.Setenv("B", find()); os.ReadFile(os.Getenv("TOP_") + "/a") }`:       "/a",
		`func (r Recipe) load() { os.ReadFile(r.Dir) }`:                                 "",
		`func (r Role) On(h *recipes.Host) { os.ReadFile(r.Dir) }`:                      "",
	} {
		reads := filetrace.PlainReads(map[string][]byte{"recipe.go": []byte("package recipe\n" + code)})
		if len(reads) != 1 {
			t.Fatalf("%s has %d reads", code, len(reads))
		}
		if got := strings.Join(reads[0].Paths(in), " "); got != want {
			t.Errorf("%s reads %q, want %q", code, got, want)
		}
	}
}
