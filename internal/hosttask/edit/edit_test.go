package edit_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hosttask/edit"
)

// Ansible joins the two lines, and adds the line again on the next run.
func TestALineAfterAnUnterminatedOneIsItsOwn(t *testing.T) {
	if r, err := (edit.Line{Line: "c", After: "^b"}).Edit("a\nb"); err != nil || r.Text != "a\nb\nc\n" {
		t.Errorf("%q, %v", r.Text, err)
	}
}

// However a file was saved, an edit keeps the other lines, and a second one changes nothing.
func TestFilesAsPeopleSaveThem(t *testing.T) {
	const plain = "# caf\u00e9\n[s]\nkeep = 1\nport = 80\n"
	variants := map[string]string{
		"plain": plain, "CRLF": strings.ReplaceAll(plain, "\n", "\r\n"), "unterminated": strings.TrimSuffix(plain, "\n"),
		"byte-order mark": "\ufeff" + plain, "Latin-1": strings.ReplaceAll(plain, "\u00e9", "\xe9"), "NUL": "# \x00\n" + plain,
		"blank lines": "\n" + plain + "\n\n", "trailing blanks": strings.ReplaceAll(plain, "\n", " \t\n"), "tabs": strings.ReplaceAll(plain, " = ", "\t=\t"),
	}
	for _, editor := range []edit.Editor{
		edit.Line{Line: "port = 443", Regexp: edit.Optional{Text: `^port\s*=`, Given: true}},
		edit.Line{Line: "port = 443", After: "^port"},
		edit.Line{Line: `\g<1> = 443`, Regexp: edit.Optional{Text: `^(port)\s*=`, Given: true}, Backrefs: true},
		edit.Block{Text: "port = 443", Begin: "# <", End: "# >", After: edit.Optional{Text: "^port", Given: true}},
		edit.Replace{Regexp: `^port\s*=\s*80`, With: "port = 443", After: `\[s\]`},
		edit.INI{Section: "s", Option: "port", Values: []string{"443"}, Exclusive: true},
	} {
		for name, old := range variants {
			first, err := editor.Edit(old)
			second, _ := editor.Edit(first.Text)
			comment, _, _ := strings.Cut(old[strings.Index(old, "# caf"):], "\n")
			if err != nil || strings.Count(first.Text, "\nport = 443") != 1 || second.Text != first.Text ||
				!strings.Contains(first.Text, strings.TrimSuffix(comment, "\r")) || strings.Count(first.Text, "\nkeep") != 1 || strings.Count(first.Text, "[s]") != 1 {
				t.Errorf("%s, %s: %q, then %q; %v", editor, name, first.Text, second.Text, err)
			}
		}
	}
}
