package buildreads

import (
	"cmp"
	"strings"
	"testing"

	xtrace "golang.org/x/exp/trace"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/program"
)

func TestWhoseOpenItIs(t *testing.T) {
	const own, ignored = "hrun's", "ignored"
	for calls, want := range map[string]string{
		"os.Open main.load": "app/main.load:1",
		"os.Open text/template.ParseFiles deploy.load sync.(*Once).Do":  "app/deploy.load:1",
		"os.Open deploy/assets.Load deploy.Build":                       "assets/Load:1",
		"os.Open example.com/config.Load main.Build":                    "example.com/config.Load:1",
		"os.Open hrun/files.RenderFile main.load":                       "app/main.load:1",
		"os.Open hrun/tasks/file.Local hrun/recipes/ship.f main.Build":  own,
		"os.Open hrun/runner.f":                                         own,
		"os.Open mime.init sync.(*Once).Do mime.TypeByExtension main.f": ignored,
		"os.Open net.open net.Dial main.f":                              ignored,
		"os.Open hrun/recipes.readSource main.Build":                    ignored,
		"os.Open runtime.main":                                          ignored,
	} {
		var frames []xtrace.StackFrame
		for function := range strings.FieldsSeq(calls) {
			file := "/src/app/" + strings.Replace(function, "assets.", "assets/", 1)
			frames = append(frames, xtrace.StackFrame{Func: strings.Replace(function, "hrun/", program.Module, 1), File: file, Line: 1})
		}
		got := ignored
		for s := range (modules{"main", "deploy"}).countByStack([]fileaccess.Call{{Action: fileaccess.Opens, Stack: frames}}) {
			got = cmp.Or(s.line, own)
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", calls, got, want)
		}
	}
}
