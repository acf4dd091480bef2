package compile

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestDigestFollowsTheContent(t *testing.T) {
	root := filepath.Join(t.TempDir(), "[odd] name")
	s, last := sources{}, ""
	s.add(root+"/site", "*.go", "all:templates")
	s.addModules(root + "/site")
	for _, c := range []struct {
		file, text string
		changes    bool
	}{
		{"site/a.go", "one", true},
		{"site/a.go", "one", false},
		{"site/a.go", "two", true},
		{"site/b.go", "", true},
		{"site/a_test.go", "x", false},
		{"site/hosts.yaml", "x", false},
		{"site/templates/deep/new.tmpl", "x", true},
		{"go.work", "x", true},
	} {
		path := filepath.Join(root, c.file)
		for _, err := range []error{os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(c.text), 0o600), os.Chtimes(path, time.Time{}, time.Unix(1, 0))} {
			if err != nil {
				t.Fatal(err)
			}
		}
		digest, err := s.digest()
		if err != nil || (digest != last) != c.changes {
			t.Errorf("%+v: %s after %s, %v", c, digest, last, err)
		}
		last = digest
	}
}
