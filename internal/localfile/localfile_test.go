package localfile_test

import (
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/internal/localfile"
	"github.com/hrun-dev/hrun/tasks/file"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestWhatWasReadEqualsALiteral(t *testing.T) {
	for _, text := range []string{"", "one"} {
		dir := t.TempDir()
		must(t, os.WriteFile(dir+"/a", []byte(text), 0o644))
		source, err := file.Local(dir + "/a")
		must(t, err)
		entries, err := file.Entries(os.DirFS(dir))
		must(t, err)
		again, err := file.Local(dir + "/a")
		must(t, err)
		entriesAgain, err := file.Entries(os.DirFS(dir))
		must(t, err)
		if again != source || !slices.Equal(entries, entriesAgain) {
			t.Error("two readings differ")
		}
		for read, literal := range map[localfile.Hooked]localfile.Hooked{source: file.Source{Text: text}, entries[0]: file.Entry{Name: "a", Body: text}} {
			if !localfile.Equal(read, literal) || cmp.Diff(read, literal) != "" || encoded(t, read) != encoded(t, literal) {
				t.Errorf("%#v differs from its literal", read)
			}
			origins := localfile.OriginsOf(read)
			if len(origins) == 0 || origins[0].Path != dir+"/a" || localfile.OriginsOf(literal) != nil {
				t.Errorf("%#v is from %v, and its literal from %v", read, origins, localfile.OriginsOf(literal))
			}
		}
	}
}

func encoded(t *testing.T, v any) string {
	var all strings.Builder
	must(t, json.NewEncoder(&all).Encode(v))
	must(t, gob.NewEncoder(&all).Encode(v))
	return all.String() + fmt.Sprintf("%v %+[1]v %#[1]v", v)
}

func TestOnlyExportedFieldsArePrinted(t *testing.T) {
	got := fmt.Sprintf("%v %#[1]v %v", file.Entry{Name: "a", Body: "b"}, file.Source{Text: "c"})
	want := `{a ---------- b } file.Entry{Name:"a", Mode:0x0, Body:"b", Target:""} {c ` + fmt.Sprint(file.Source{}.File) + "}"
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestEqualIgnoresOnlyHooks(t *testing.T) {
	type node struct {
		hooks  []localfile.Hook
		values map[string]any
		self   *node
	}
	from := func(path string, v any) *node {
		n := &node{hooks: []localfile.Hook{localfile.NewHook(localfile.Origin{Path: path})}, values: map[string]any{"v": v}}
		n.self = n
		return n
	}
	all := []any{nil, 1, "1", new(1), new(1), new(2), []int(nil), []int{}, []int{1}, []int{1, 2}, map[int]any{1: nil}, map[int]any{2: nil}, must}
	for _, a := range all {
		for _, b := range all {
			if localfile.Equal(from("a", a), from("b", b)) != reflect.DeepEqual(a, b) {
				t.Errorf("wrong for %#v and %#v", a, b)
			}
		}
	}
}

func TestChangesOfADirectory(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(d string) error
		changed bool
	}{
		"same content": {func(d string) error { return os.WriteFile(d+"/sub/a", []byte("one"), 0) }, false},
		"private":      {func(d string) error { return os.Chmod(d+"/sub/a", 0o600) }, false},
		"swap file":    {func(d string) error { return os.WriteFile(d+"/sub/.a.swp", nil, 0o644) }, false},
		"gone":         {os.RemoveAll, false},
		"emptied":      {func(d string) error { return errors.Join(os.RemoveAll(d), os.Mkdir(d, 0o755)) }, false},
		"content":      {func(d string) error { return os.WriteFile(d+"/sub/a", []byte("two"), 0) }, true},
		"executable":   {func(d string) error { return os.Chmod(d+"/sub/a", 0o755) }, true},
		"new file":     {func(d string) error { return os.WriteFile(d+"/sub/b", nil, 0o644) }, true},
		"removed file": {func(d string) error { return os.Remove(d + "/sub/a") }, true},
		"link":         {func(d string) error { return errors.Join(os.Remove(d+"/link"), os.Symlink("other", d+"/link")) }, true},
	} {
		dir := t.TempDir()
		must(t, os.CopyFS(dir, fstest.MapFS{"dist/sub/a": {Data: []byte("one")}, "dist/link": {Data: []byte("sub"), Mode: fs.ModeSymlink}}))
		dist, err := fs.Sub(os.DirFS(dir), "dist")
		must(t, err)
		entries, err := file.Entries(dist)
		must(t, err)
		must(t, c.change(dir+"/dist"))
		var digests localfile.Digests
		if slices.ContainsFunc(localfile.OriginsOf(entries...), digests.Changed) != c.changed {
			t.Errorf("%s: changed is not %t", name, c.changed)
		}
	}
}

func TestOwnLogMayGrow(t *testing.T) {
	log, err := os.Create(t.TempDir() + "/log")
	must(t, err)
	stderr := os.Stderr
	os.Stderr = log
	var digests localfile.Digests
	earlier := localfile.Origin{Path: log.Name(), SHA256: "of other content"}
	asLog := digests.Changed(earlier)
	os.Stderr = stderr
	must(t, log.Close())
	if asLog || !digests.Changed(earlier) {
		t.Errorf("changed: %t as the log, and %t otherwise", asLog, digests.Changed(earlier))
	}
}
