package nearby_test

import (
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/internal/localos/nearby"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

func TestFiles(t *testing.T) {
	dir := paths.Real(t.TempDir())
	err := os.CopyFS(dir, fstest.MapFS{
		"a/b/deep": {}, "a/middle": {}, "top": {}, ".git/config": {}, "a/node_modules/index.js": {},
		"loop": {Mode: os.ModeSymlink, Data: []byte(".")},
	})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for path := range nearby.Files([]string{"", "/", "/proc/self", dir + "/missing", dir + "/loop", dir}) {
		got = append(got, strings.TrimPrefix(path, dir+"/"))
	}
	want := []string{"top", "a/middle", "a/b/deep"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
