package archtest_test

import (
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// The package comment of each of the largest packages lists the prefixes of its files.
func TestPackageCommentsMapTheirFiles(t *testing.T) {
	entry := regexp.MustCompile(`(?m)^//   - ([a-z]+): `)
	prefixOf := regexp.MustCompile(`^[a-z]+`).FindString
	files := goFiles(t)
	for _, dir := range []string{"internal/ansible/interp", "runner/internal/converge"} {
		doc := dir + "/doc.go"
		unlisted := map[string]string{} // a file for each prefix
		for name, text := range files {
			if path.Dir(name) != dir || strings.HasSuffix(name, "_test.go") {
				continue
			}
			checkMentionedFiles(t, name, text)
			if name != doc {
				unlisted[prefixOf(path.Base(name))] = name
			}
		}
		entries := entry.FindAllStringSubmatch(files[doc], -1)
		if len(entries) == 0 {
			t.Errorf("%s lists no prefix", doc)
		}
		for _, e := range entries {
			if unlisted[e[1]] == "" {
				t.Errorf("%s lists %q, but no file has that prefix", doc, e[1])
			}
			delete(unlisted, e[1])
		}
		for _, name := range unlisted {
			t.Errorf("%s has none of the prefixes in %s", name, doc)
		}
	}
}

// checkMentionedFiles expects each Go file that a text names to be in the same directory.
func checkMentionedFiles(t *testing.T, name, text string) {
	t.Helper()
	for _, m := range regexp.MustCompile(`[ (](\w+\.go)\b`).FindAllStringSubmatch(text, -1) {
		if _, err := os.Stat(path.Join(path.Dir(name), m[1])); err != nil {
			t.Errorf("%s mentions %s: %v", name, m[1], err)
		}
	}
}
