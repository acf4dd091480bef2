package program

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/inventory"
)

func TestSourceIsFoundByItsImportPath(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{
		"ops/go.mod":        {Data: []byte("module example.com/ops // ours\n\nreplace (\n\texample.com/shared v1.0.0 => ../shared\n)\n")},
		"ops/site/hosts":    {Data: []byte("a\n")},
		"ops/app/app.go":    {},
		"shared/ntp/ntp.go": {},
	}); err != nil {
		t.Fatal(err)
	}
	inv, err := inventory.Sources{PlayDirs: []string{dir + "/ops/site"}}.Load(dir + "/ops/site/hosts")
	if err != nil {
		t.Fatal(err)
	}
	executable, _ := os.Executable()
	for source, want := range map[string]string{
		"example.com/ops/app/app.go":           dir + "/ops/app",
		"example.com/shared@v1.0.0/ntp/ntp.go": dir + "/shared/ntp",
		dir + "/ops/app/app.go":                dir + "/ops/app",
		"example.com/ops/gone/gone.go":         filepath.Dir(executable),
	} {
		if got := SourceDir(t.Context(), inv, source); got != want {
			t.Errorf("%s: got %s, want %s", source, got, want)
		}
	}
}

func TestNameOfAMissingSource(t *testing.T) {
	executable, _ := os.Executable()
	unknown := filepath.Base(filepath.Dir(executable))
	for source, want := range map[string]string{
		t.TempDir() + "/my-app/role.go":        "my-app",
		"example.com/shared@v1.0.0/ntp/ntp.go": "ntp",
		"github.com/hrun-dev/hrun/gone.go":     unknown,
		"./gone.go":                            unknown,
	} {
		if got := SourceName(t.Context(), nil, source); got != want {
			t.Errorf("%s: got %s, want %s", source, got, want)
		}
	}
}
