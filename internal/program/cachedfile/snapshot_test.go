package cachedfile

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestSnapshotUnchanged(t *testing.T) {
	t.Chdir(t.TempDir())
	write := func(files map[string]string) {
		for name, text := range files {
			err := os.WriteFile(name, []byte(text), 0o600)
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	large := strings.Repeat("x", maxText)
	write(map[string]string{"kept": "a", "rewritten": "a", "edited": "a", "removed": "a", "large": large + "a", "large and edited": large + "a"})
	existing, _ := filepath.Glob("*")
	s := SnapshotOf(append(existing, ".", "missing", "created"))

	write(map[string]string{"rewritten": "a", "edited": "b", "created": "", "large and edited": large + "b"})
	err := os.Remove("removed")
	if err != nil {
		t.Fatal(err)
	}
	got, want := slices.Sorted(maps.Keys(s.Unchanged())), []string{"kept", "large", "missing", "rewritten"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
