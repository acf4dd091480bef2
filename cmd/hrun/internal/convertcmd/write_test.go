package convertcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/value"
)

func TestMain(m *testing.M) { testenv.Main(m) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// listing returns all below the working directory, with the content of files.
func listing(t *testing.T) string {
	var all []string
	must(t, filepath.WalkDir(".", func(path string, e fs.DirEntry, err error) error {
		if text, _ := os.ReadFile(path); err == nil && e.Type().IsRegular() {
			path += "=" + string(text)
		}
		all = append(all, path)
		return err
	}))
	return strings.Join(all[1:], " ")
}

func workplace(t *testing.T) (files []convert.File) {
	t.Chdir(t.TempDir())
	must(t, os.CopyFS(".", fstest.MapFS{
		"old/role.go": {Data: []byte("old")}, "old/mine.go": {Data: []byte("mine")}, "role/templates/a.j2": {Data: []byte("source")}, "blocked/role.go/x": {},
	}))
	must(t, os.Symlink("../role/templates", "old/templates"))
	must(t, os.Mkdir("empty", 0o777))
	return []convert.File{
		{Name: "files/link", Mode: fs.ModeSymlink, Data: []byte("../role.go")},
		{Name: "role.go", Mode: 0o644, Data: []byte("new")},
		{Name: "templates/a.j2", Mode: 0o755, Data: []byte("copy")},
	}
}

func TestWrite(t *testing.T) {
	files := workplace(t)
	for _, dir := range []string{"new/deep", "empty", "old"} {
		must(t, write(t.Context(), dir, files, func() error { return nil }))
		got := listing(t)
		if want := fmt.Sprintf("%s/role.go=new %[1]s/templates %[1]s/templates/a.j2=copy", dir); !strings.Contains(got, want) || strings.Contains(got, ".hrun") {
			t.Errorf("%s: %s", dir, got)
		}
		info, err := os.Stat(dir + "/templates/a.j2")
		if target, _ := os.Readlink(dir + "/files/link"); err != nil || info.Mode() != 0o755 || target != "../role.go" {
			t.Errorf("%s: %v, link to %q, %v", dir, info, target, err)
		}
	}
	if got := listing(t); !strings.Contains(got, "old/mine.go=mine") || !strings.Contains(got, "role/templates/a.j2=source") {
		t.Errorf("other files were touched: %s", got)
	}
}

func TestFailedWriteLeavesAllAsItWas(t *testing.T) {
	files := workplace(t)
	before := listing(t)
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	succeed := func() error { return nil }
	fails := func(what string, err error) {
		t.Helper()
		if got := listing(t); err == nil || got != before {
			t.Fatalf("%s: %v; the files are\n%s\nwant\n%s", what, err, got, before)
		}
	}
	for _, dir := range []string{"new/deep", "empty", "old"} {
		fails("signal", write(canceled, dir, files, succeed))
		fails("module", write(t.Context(), dir, files, func() error { return errors.New("no Go") }))
		fails("name", write(t.Context(), dir, []convert.File{{Name: "../../../x", Mode: 0o644}}, succeed))
		fails("link", write(t.Context(), dir, []convert.File{{Name: "a", Mode: fs.ModeSymlink, Data: []byte("../../../role")}, {Name: "a/x", Mode: 0o644}}, succeed))
	}
	fails("directory", write(t.Context(), "blocked", files, succeed))
}

func TestTheDirectoryThatIsCheckedIsTheOneThatIsWritten(t *testing.T) {
	workplace(t)
	top := resolved(".")
	must(t, os.Symlink("role/templates", "link"))
	t.Chdir(top + "/link") // which $PWD keeps
	for dir, want := range map[string]string{
		"../old": "/role/old", "../../old": "/old", "missing/../../../old": "/old", top + "/link/../old/": "/role/old", "../../link/new": "/role/templates/new",
	} {
		real := resolved(dir)
		if err := checkTarget(dir, real, false); real != top+want || (err != nil) != (want == "/old") {
			t.Errorf("%s is %s, want %s; the error is %v", dir, real, top+want, err)
		}
	}
}

func TestSummary(t *testing.T) {
	s := summary{source: source{name: "app", dir: "/roles/app", loader: project.NewLoader(project.Options{})}, dir: "my port", port: &convert.Package{
		Name: "app", Tasks: 3, Typed: 2, Notes: []convert.Note{
			{Place: value.Place{File: "tasks/main.yml", Line: 2}, Kind: convert.StaysJinja, Text: "a\x1b[2J\nb"},
			{Place: value.Place{File: "tasks/main.yml", Line: 7}, Kind: convert.StaysYAML, Text: "it has until"},
		},
	}}
	const want = `Converted /roles/app to the package app in my port. Typed Go: 2 of 3 tasks.

Tasks that stay YAML:
  tasks/main.yml:7: it has until

Expressions that stay Jinja:
  tasks/main.yml:2: a\x1b[2J\nb

Next:
  go -C 'my port' test
  hrun convert app -o 'my port' --compare --playbook PLAYBOOK -i INVENTORY
Then put my port in the place of /roles/app; playbooks need no change.
`
	if got := s.text("hrun"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}

	s.port.YAML = 2
	s.port.Notes = nil
	for _, at := range []value.Place{{File: "a.yml", Line: 1}, {File: "a.yml", Line: 5}, {File: "b.yml", Line: 2}} {
		s.port.Notes = append(s.port.Notes, convert.Note{Place: at, Kind: convert.Differs, Text: "the same"})
	}
	for _, want := range []string{"  a.yml:1,5 b.yml:2: the same\n", "This role is better left as it is: 2 of its 3 tasks would be YAML"} {
		if got := s.text("hrun"); !strings.Contains(got, want) {
			t.Errorf("got\n%s\nwant %q in it", got, want)
		}
	}
}
