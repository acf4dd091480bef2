package embedded_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program/embedded"
)

const module = `
mkdir -p deploy/dist/_cache deploy/site web tool
echo 'module example.com/shop' >go.mod
printf 'package deploy\nimport (_ "embed"; _ "example.com/shop/web"; _ "example.com/shopping")\n' >deploy/deploy.go
printf '//go:embed dist "my motd"\nvar a string\n//go:embed all:site\nvar b string\n' >>deploy/deploy.go
printf 'package deploy\nimport _ "embed"\n//go:embed golden\nvar c string\n' >deploy/deploy_test.go
for p in web tool; do
	printf 'package %s\nimport _ "embed"\n//go:embed *.html\nvar d string\n' $p >$p/$p.go
	echo old >$p/index.html
done
cd deploy
for f in dist/a.js dist/b.js dist/_cache/c 'my motd' site/index golden notes; do echo old >"$f"; done
`

func run(t *testing.T, dir, script string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

func TestChanges(t *testing.T) {
	for script, want := range map[string]string{
		"echo new >dist/a.js":         "deploy/deploy.go:3 deploy/dist/a.js",
		"mv dist/a.js dist/c.js":      "deploy/deploy.go:3 deploy/dist/a.js deploy/dist/c.js",
		"echo new >'my motd'":         "deploy/deploy.go:3 deploy/my motd",
		"echo new >site/.htaccess":    "deploy/deploy.go:5 deploy/site/.htaccess",
		"echo new >../web/index.html": "web/web.go:3 web/index.html",

		"rm dist/a.js; echo old >dist/a.js":              "",
		"echo new >dist/_cache/c; echo new >dist/.swap":  "",
		"echo new | tee notes golden ../tool/index.html": "",
		"rm -r dist": "",
		"mkdir site/.git; echo new >site/.git/FETCH_HEAD": "",
	} {
		t.Run(script, func(t *testing.T) {
			top := paths.Real(t.TempDir())
			run(t, top, module)
			var w embedded.Watch
			w.Add([]string{top + "/deploy", top + "/tool", top + "/missing"})
			run(t, top+"/deploy", script)
			w.Add([]string{top + "/deploy"})
			for _, want := range []string{want, ""} {
				var words []string
				for _, c := range w.TakeChanges([]string{top + "/deploy"}) {
					words = append(append(words, c.Line), c.Paths...)
				}
				got := strings.ReplaceAll(strings.Join(words, " "), top+"/", "")
				if got != want {
					t.Errorf("got %q, want %q", got, want)
				}
			}
		})
	}
}
