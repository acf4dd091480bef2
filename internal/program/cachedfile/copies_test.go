package cachedfile_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/cachedfile"
)

func TestSourceOfFindsAnExactCopy(t *testing.T) {
	const (
		old   = "<h1>Welcome to the shop of last year</h1>"
		fresh = "<h1>Welcome to the shop of this year</h1>" // it has the same size
	)
	large := strings.Repeat(old, 30_000)
	for name, c := range map[string]struct {
		before string
		texts  []string // of the step
		output string   // of another task
		source string   // the content of a file that the recipe reads
		early  bool     // the step precedes the change
		found  bool
	}{
		"a copy":          {before: old, texts: []string{old}, found: true},
		"a large copy":    {before: large, texts: []string{large}, found: true},
		"a version":       {before: "1.4.0", texts: []string{"1.4.0"}, found: true},
		"another source":  {before: old, texts: []string{old}, source: fresh, found: true},
		"a plain word":    {before: "false", texts: []string{"false"}},
		"the same size":   {before: old, texts: []string{strings.ToUpper(old)}},
		"a longer text":   {before: old, texts: []string{old + "\n"}},
		"both versions":   {before: old, texts: []string{old, fresh}},
		"no change":       {before: fresh, texts: []string{fresh}},
		"an earlier step": {before: old, texts: []string{old}, early: true},
		"an equal output": {before: old, texts: []string{old}, output: old},
		"an equal source": {before: old, texts: []string{old}, source: old},
	} {
		t.Run(name, func(t *testing.T) {
			write := func(path, text string) {
				err := os.WriteFile(path, []byte(text), 0o600)
				if err != nil {
					t.Fatal(err)
				}
			}
			dir := t.TempDir()
			page, source := filepath.Join(dir, "page"), filepath.Join(t.TempDir(), "source")
			write(page, c.before)
			write(source, c.source)

			var watch cachedfile.Watch
			watch.AddCopies([]string{dir}, c.texts)
			watch.AddSources([]string{source})
			write(page, fresh)
			watch.Refresh(nil, 1)

			use := cachedfile.Use{Texts: c.texts, Stages: 1}
			if c.early {
				use.Stages = 0
			}
			file, found := watch.SourceOf(use, func() []string { return []string{c.output} })
			if found != c.found || found && filepath.Base(file.Path()) != "page" {
				t.Errorf("found is %t, and the path %q", found, file.Path())
			}
		})
	}
}
