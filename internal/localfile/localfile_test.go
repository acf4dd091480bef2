package localfile_test

import (
	"encoding/gob"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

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
		literal := file.Source{Text: text}
		if !localfile.Equal(source, literal) || cmp.Diff(source, literal) != "" || encoded(t, source) != encoded(t, literal) {
			t.Errorf("%#v differs from its literal", source)
		}
		if from := localfile.OriginOf(source).Path; from != dir+"/a" {
			t.Errorf("%#v is from %q", source, from)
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
	got := fmt.Sprint(file.Source{Text: "c"})
	want := "{c " + fmt.Sprint(file.Source{}.File) + "}"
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
