package scaffold

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// workplace changes to a directory with a clone of a stub of hrun, in ./hrun. A module proxy
// on disk has the same stub as v1.0.0.
func workplace(t *testing.T) {
	stub := fstest.MapFS{"go.mod": {Data: []byte("module " + gotool.Hrun + "\n")}}
	for _, pkg := range []string{"recipes", "recipes/recipestest", "tasks/file"} {
		stub[pkg+"/stub.go"] = &fstest.MapFile{Data: []byte("package " + filepath.Base(pkg) + "\n")}
	}
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for name, f := range stub {
		entry, err := w.Create(gotool.Hrun + "@v1.0.0/" + name)
		must(t, err)
		_, err = entry.Write(f.Data)
		must(t, err)
	}
	must(t, w.Close())
	proxy, version := t.TempDir(), gotool.Hrun+"/@v/v1.0.0"
	must(t, os.CopyFS(proxy, fstest.MapFS{
		version + ".zip": {Data: archive.Bytes()}, version + ".mod": stub["go.mod"], version + ".info": {Data: []byte(`{"Version": "v1.0.0"}`)},
	}))
	for name, value := range map[string]string{
		"GOPROXY": "file://" + proxy, "GONOPROXY": "none", "GOSUMDB": "off", "GOMODCACHE": t.TempDir(), "GOFLAGS": "-modcacherw", "GOTOOLCHAIN": "local",
	} {
		t.Setenv(name, value)
	}
	t.Chdir(t.TempDir())
	must(t, os.CopyFS("hrun", stub))
}

func tree(t *testing.T) (names []string) {
	must(t, filepath.WalkDir(".", func(name string, _ fs.DirEntry, err error) error {
		names = append(names, name)
		return err
	}))
	return names
}

func TestWhereTheModuleGetsHrun(t *testing.T) {
	workplace(t)
	clone, err := filepath.Abs("hrun")
	must(t, err)
	must(t, os.MkdirAll("deep/below", 0o777))
	must(t, os.Symlink("deep/below", "link"))
	inClone := clone + "/bin/hrun"
	for dir, c := range map[string]struct {
		from    origin
		replace string
	}{
		"release":       {origin{version: "v1.0.0", program: "/usr/bin/hrun"}, ""},
		"published":     {origin{version: "v1.0.0", program: inClone}, ""},
		"unpublished":   {origin{version: "v1.0.1", program: inClone}, "../hrun"},
		"a/b/modified":  {origin{version: "v1.0.0+dirty", program: inClone}, "../../../hrun"},
		"link/site":     {origin{version: "(devel)", program: inClone}, "../../../hrun"},
		"hrun/site":     {origin{version: "(devel)", program: inClone}, ".."},
		"namedRelative": {origin{version: "v1.0.0", clone: "hrun"}, "../hrun"},
		"namedAbsolute": {origin{version: "v1.0.0", clone: clone}, clone},
	} {
		if _, err := createModule(t.Context(), dir, c.from, sampleFiles); err != nil {
			t.Errorf("%s: %v", dir, err)
			continue
		}
		mod, err := os.ReadFile(dir + "/go.mod")
		must(t, err)
		_, replace, _ := strings.Cut(string(mod), "\nreplace "+gotool.Hrun+" => ")
		if strings.Trim(replace, "\"\n") != c.replace || c.replace == "" && !strings.Contains(string(mod), "hrun v1.0.0\n") {
			t.Errorf("%s: want the replacement %q:\n%s", dir, c.replace, mod)
		}
	}
}

func TestFailureLeavesNothingBehind(t *testing.T) {
	workplace(t)
	must(t, os.CopyFS(".", fstest.MapFS{"sums/go.sum": {Data: []byte("mine")}, "hosts/hosts.yaml": {Data: []byte("mine")}, "other/notes": {}}))
	must(t, os.Mkdir("empty", 0o777))
	must(t, os.Mkdir("dangling", 0o777))
	must(t, os.Symlink("../target", "dangling/recipe.go"))
	before := tree(t)
	fails := func(dir, version, want string) {
		t.Helper()
		if _, err := createModule(t.Context(), dir, origin{version: version}, sampleFiles); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", dir, err, want)
		}
		if after := tree(t); !slices.Equal(after, before) {
			t.Fatalf("%s: the files are %q, want %q", dir, after, before)
		}
	}
	for _, dir := range []string{"new/site", "empty", "other", "."} {
		fails(dir, "v1.0.1", "pass --clone")
	}
	fails("new", "(devel)", "pass --clone")
	fails("other/notes/site", "v1.0.0", "not a directory")
	fails("dangling", "v1.0.0", "recipe.go already exists")
	for _, mine := range []string{"sums/go.sum", "hosts/hosts.yaml"} {
		fails(filepath.Dir(mine), "v1.0.0", mine+" already exists")
		if text, _ := os.ReadFile(mine); string(text) != "mine" {
			t.Errorf("%s was overwritten: %q", mine, text)
		}
	}
	t.Setenv("PATH", "")
	fails("new/site", "v1.0.0", "install Go")
}
