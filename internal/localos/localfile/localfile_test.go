package localfile_test

import (
	"encoding/gob"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/internal/localos/localfile"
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
		runtime.GC() // only the hooks keep the origins
		for read, literal := range map[any]any{source: file.Source{Text: text}, entries[0]: file.Entry{Name: "a", Body: text}} {
			if read != literal || !reflect.DeepEqual(read, literal) || !cmp.Equal(read, literal) || encoded(t, read) != encoded(t, literal) {
				t.Errorf("%#v differs from its literal", read)
			}
		}
		if from := localfile.TreeOf(entries[0]); from == nil || from.Path != dir {
			t.Errorf("%#v is from %v", entries[0], from)
		}
		if from := localfile.ReadOf(source).Path; from != dir+"/a" {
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
	got := fmt.Sprint(file.Entry{Name: "a", Body: "b"}, file.Source{Text: "c"})
	want := "{a ---------- b } {c " + fmt.Sprint(file.Source{}.File) + "}"
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLiteralHasNoOrigin(t *testing.T) {
	source, entry := localfile.ReadOf(file.Source{Text: "a"}).Origin, localfile.TreeOf(file.Entry{Name: "a"})
	if source.Path != "" || entry != nil {
		t.Errorf("the origins are %v and %v", source, entry)
	}
}
