package doctest_test

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestLinks(t *testing.T) {
	pages := map[string]page{}
	for _, name := range pageNames(t) {
		pages[filepath.Join("docs", name)] = readPage(t, name)
	}
	for name, p := range pages {
		for _, m := range regexp.MustCompile(`\]\(([^):#]*)(?:#([^)]*))?\)`).FindAllStringSubmatch(p.prose, -1) {
			target := name
			if m[1] != "" {
				target = filepath.Join(filepath.Dir(name), m[1])
			}
			if _, err := os.Stat(clone + "/" + target); err != nil {
				t.Errorf("%s: %v", name, err)
			} else if m[2] != "" && !slices.Contains(pages[target].anchors, m[2]) {
				t.Errorf("%s: %s has no heading #%s", name, target, m[2])
			}
		}
		link, inManual := strings.CutPrefix(name, "docs/")
		if inManual && filepath.Base(link) != "README.md" && !strings.HasPrefix(link, "reference/") && !strings.Contains(pages["docs/README.md"].prose, "("+link+")") {
			t.Errorf("the index does not list %s", name)
		}
	}
}

// A page should have about 2,000 words at most. The manual as a whole has no limit.
func TestPagesAreShort(t *testing.T) {
	const limit = 2200
	exempt := []string{"../SECURITY.md"} // it is not part of the manual
	word := regexp.MustCompile(`\S*\w\S*`)
	for _, name := range pageNames(t) {
		if slices.Contains(exempt, name) || strings.HasPrefix(name, "reference/") {
			continue
		}
		words := len(word.FindAllString(readPage(t, name).prose, -1))
		if words > limit {
			t.Errorf("%s has %d words, want at most %d: move a subject to a page of its own, but do not compress sentences", name, words, limit)
		}
	}
}

func TestMessages(t *testing.T) {
	source := stringLiterals(t)
	prose := readPage(t, "operate/troubleshooting.md").prose + readPage(t, "cluster/troubleshooting.md").prose
	quotes := regexp.MustCompile("\\*\\*`([^`]+)`\\*\\*").FindAllStringSubmatch(prose, -1)
	if len(quotes) < 20 {
		t.Errorf("found only %d messages", len(quotes))
	}
	for _, quote := range quotes {
		if !regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(quote[1]), `\.\.\.`, ".*")).MatchString(source) {
			t.Errorf("a troubleshooting page quotes %q, which is not in the source", quote[1])
		}
	}
	for _, name := range regexp.MustCompile(`docs/[\w/-]+\.md`).FindAllString(source, -1) {
		if _, err := os.Stat(clone + "/" + name); err != nil {
			t.Errorf("a message names a missing page: %v", err)
		}
	}
}

// stringLiterals returns the strings in the module's code, one per line, without those of tests.
func stringLiterals(t *testing.T) string {
	var all strings.Builder
	must(t, filepath.WalkDir(clone, func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return err
		}
		code := []byte(readFile(t, name))
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile(name, -1, len(code)), code, nil, 0)
		for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
			if text, err := strconv.Unquote(literal); err == nil {
				all.WriteString(text + "\n")
			}
		}
		return nil
	}))
	return all.String()
}
