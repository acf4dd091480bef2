package compile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// newProject writes files beside a stand-in for hrun, which is quick to compile, and returns their directory.
func newProject(t *testing.T, files map[string]string) string {
	dir := paths.Real(t.TempDir())
	all := fstest.MapFS{
		"hrun/go.mod":                      {Data: []byte("module " + gotool.Hrun + "\n" + goVersion)},
		"hrun/recipes/recipes.go":          {Data: []byte("package recipes\n")},
		"hrun/cmd/hrun/builtin/builtin.go": {Data: []byte("package builtin\nfunc Recipes() []int { return nil }\n")},
		"hrun/cmd/hrun/cli/cli.go": {Data: []byte("package cli\ntype Source struct{ Dir, Digest string }\n" +
			"func OfRole[R any](func() R, Source) int { return 0 }\nfunc Main(...int) int { return 0 }\n")},
	}
	for name, text := range files {
		all[name] = &fstest.MapFile{Data: []byte(strings.ReplaceAll(text, "DIR", dir))}
	}
	if err := os.CopyFS(dir, all); err != nil {
		t.Fatal(err)
	}
	cache, err := gotool.Run(t.Context(), dir, "env", "GOCACHE")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOCACHE", strings.TrimSpace(cache))
	t.Setenv("XDG_CACHE_HOME", dir+"/.cache")
	t.Setenv("GOPROXY", "off")
	t.Setenv(gotool.CloneVariable, dir+"/hrun")
	return dir
}

const (
	roleSource = "package app\nimport _ \"" + gotool.Hrun + "/recipes\"\ntype Role struct{}\n"
	usesHrun   = "\n" + goVersion + "require " + gotool.Hrun + " v0.0.0\nreplace " + gotool.Hrun + " => DIR/hrun\n"
)

func TestRolesCompileWhateverSurroundsThem(t *testing.T) {
	t.Setenv("GO111MODULE", "off")
	dir := newProject(t, map[string]string{
		"go.work": goVersion + "use ./hrun\n", "plain/role.go": roleSource,

		"site/go.mod": "module site" + usesHrun, "site/roles/app/role.go": roleSource, "site/roles/my app/role.go": roleSource,
		"site/vendor/roles/ntp/tasks/main.yml": "", "site/vendor/roles/galaxy/role.go": roleSource,

		"namesake/go.mod": "module site" + usesHrun, "namesake/role.go": roleSource,
		"second/go.mod":  "module example.org/second/v2" + usesHrun + "require example.org/private v1.0.0\nreplace example.org/private => ../private\n",
		"second/role.go": roleSource, "second/more.go": "package app\nimport _ \"example.org/private\"\n",
		"private/go.mod": "module example.org/private\n", "private/private.go": "package private\n",
	})
	for _, roles := range [][]string{{"plain"}, {"site/roles/app", "site/roles/my app", "site/vendor/roles/galaxy", "namesake", "second", "plain"}} {
		for i := range roles {
			roles[i] = filepath.Join(dir, roles[i])
		}
		if _, err := Build(t.Context(), Packages{Roles: roles}); err != nil {
			t.Errorf("%q: %v", roles, err)
		}
	}
}

func TestNoErrorAdvisesToVendorAgain(t *testing.T) {
	dir := newProject(t, map[string]string{"site/go.mod": "module site" + usesHrun, "site/app/role.go": roleSource, "site/vendor/modules.txt": ""})
	_, err := Build(t.Context(), Packages{Roles: []string{dir + "/site/app"}})
	if err == nil || !strings.Contains(err.Error(), "inconsistent vendoring") || strings.Contains(err.Error(), "mod vendor") {
		t.Errorf("got %v", err)
	}
}
