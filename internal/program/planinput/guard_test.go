package planinput

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
)

func TestGuardTellsAnEditFromTheRunsOwnWork(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}
	for _, name := range []string{"before", "during", "after"} {
		write(name, "reviewed")
	}
	in := Inputs{Extent: Extent{Roots: []string{dir}}}
	snapshot, err := DecodeSnapshot(in.Snapshot(true, func(_, _ string) bool { return false }).Encode())
	if err != nil {
		t.Fatal(err)
	}
	refused := errors.New("refused")
	g := &Guard{Snapshot: snapshot, Surprised: func(Surprise) error { return refused }}

	before := write("before", "edited")
	done := g.Writing()
	during := write("during", "built")
	done()
	time.Sleep(2 * filestamp.MaxLag)
	after := write("after", "edited")

	for path, want := range map[string]error{before: refused, during: nil, after: refused} {
		if err := g.File(Reader{Host: path}, path, Content); err != want || g.Refusal(path) != want {
			t.Errorf("%s: the error is %v, want %v", path, err, want)
		}
	}
	if err := g.File(Reader{Host: "ahead", Ahead: true}, after, Content); err != ErrUndecided || g.Refusal("ahead") != nil {
		t.Errorf("a lookahead gets %v", err)
	}
}

func TestChmodDoesNotExcuseAReplacedFile(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	swapped, unpacked := filepath.Join(dir, "a", "app.jar"), filepath.Join(dir, "b", "app.jar")
	for _, path := range []string{swapped, unpacked} {
		must(os.Mkdir(filepath.Dir(path), 0o755))
		must(os.WriteFile(path, []byte("reviewed"), 0o644))
	}
	in := Inputs{Extent: Extent{Roots: []string{dir}}}
	snapshot, err := DecodeSnapshot(in.Snapshot(true, func(_, _ string) bool { return false }).Encode())
	must(err)
	refused := errors.New("refused")
	g := &Guard{Snapshot: snapshot, Surprised: func(Surprise) error { return refused }}
	must(os.WriteFile(swapped, []byte("swapped"), 0o644))

	done := g.Writing()
	must(os.Chmod(swapped, 0o755))
	must(os.Remove(unpacked))
	must(os.WriteFile(unpacked, []byte("from an archive"), 0o644))
	must(os.Chtimes(unpacked, time.Unix(1, 0), time.Unix(1, 0)))
	done()

	for _, c := range []struct {
		path string
		what Aspect
		want error
	}{{swapped, Mode, nil}, {swapped, Content, refused}, {unpacked, Content, nil}} {
		err := g.File(Reader{Host: c.path}, c.path, c.what)
		if err != c.want {
			t.Errorf("aspect %d of %s: the error is %v, want %v", c.what, c.path, err, c.want)
		}
	}
}

func TestRelocationOfTitles(t *testing.T) {
	r := NewRelocation(map[string]string{project: "/ci/1/site"}, map[string]string{project: "/builds/22/site"}, nil)
	for _, c := range []struct {
		then, now string
		same      bool
	}{
		{"a (item=/ci/1/site/x)", "a (item=/builds/22/site/x)", true},
		{"a (item=/ci/1/shared/x)", "a (item=/builds/22/shared/x)", true},
		{"a (item=/ci/1/site/xy)", "a (item=/builds/22/site/x…)", true},
		{"a (item=/ci/1/site/x…)", "a (item=/builds/2…)", true},
		{"a (item=/ci/1/site/x)", "a (item=/builds/22/site/y)", false},
		{"a (item=/ci/13/x)", "a (item=/builds/223/x)", false},
		{"a (item=/ci/1/site/x…)", "b (item=/builds/2…)", false},
	} {
		if r.SameTitle(c.then, c.now) != c.same {
			t.Errorf("%q and %q: want %t", c.then, c.now, c.same)
		}
	}
}
