// Package archtest_test checks the rules that hold across the source tree, such as its layers.
package archtest_test

import (
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Paths are relative to the top of the repository.
func TestMain(m *testing.M) {
	err := os.Chdir("../../..")
	if err != nil {
		log.Fatal(err)
	}
	m.Run()
}

// goFiles returns the text of all Go files of the module, by path.
func goFiles(t *testing.T) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") {
			return err
		}
		text, err := os.ReadFile(path)
		files[filepath.ToSlash(path)] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}
