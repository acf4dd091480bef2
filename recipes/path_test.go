package recipes

import (
	"path/filepath"
	"testing"
)

func TestPathIsRelativeToTheSource(t *testing.T) {
	want, _ := filepath.Abs("doc.go")
	t.Chdir("..")
	if got := new(Play).Path("doc.go"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := new(Play).Path("/etc/app"); got != "/etc/app" {
		t.Errorf("got %s", got)
	}
}
