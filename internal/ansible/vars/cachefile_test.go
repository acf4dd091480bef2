package vars

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/jinja"
)

func wrap(payload string) string {
	text, _ := json.Marshal(map[string]string{"__payload__": payload})
	return string(text)
}

func newFactFiles(t *testing.T) factFiles {
	dir := t.TempDir()
	return factFiles{plain: filepath.Join(dir, "web"), wrapped: filepath.Join(dir, "s1_web")}
}

// putFile writes a file of that age, unless the text is empty.
func putFile(t *testing.T, path, text string, age time.Duration) {
	if text == "" {
		return
	}
	written := time.Now().Add(-age)
	if err := cmp.Or(os.WriteFile(path, []byte(text), 0o600), os.Chtimes(path, written, written)); err != nil {
		t.Fatal(err)
	}
}

func TestFactFilesAreReadInBothForms(t *testing.T) {
	const tagged = `{"l": {"__ansible_type": "_AnsibleTaggedList", "tags": [{"__ansible_type": "Origin"}], "value": [
		{"k": {"__ansible_type": "_AnsibleTaggedStr", "tags": [{"__ansible_type": "TrustedAsTemplate"}], "value": "v"}},
		{"__ansible_type": "_AnsibleTaggedDate", "value": {"__ansible_type": "AnsibleSerializableDate", "iso8601": "2020-01-02"}}]}}`
	for name, c := range map[string]struct {
		plain, wrapped string
		wrappedAge     time.Duration // the plain file is two hours old
		want           string        // a part of the facts or of the error
	}{
		"plain":            {plain: `{"n": 1}`, want: `{"n": 1}`},
		"tags":             {wrapped: wrap(tagged), want: `{"l": [{"k": "v"}, "2020-01-02"]}`},
		"wrapped is newer": {plain: `{"n": 1}`, wrapped: wrap(`{"n": 2}`), want: `{"n": 2}`},
		"plain is newer":   {plain: `{"n": 1}`, wrapped: wrap(`{"n": 2}`), wrappedAge: 3 * time.Hour, want: `{"n": 1}`},
		"expired":          {wrapped: wrap(`{"n": 2}`), wrappedAge: 25 * time.Hour, want: "none"},
		"only the copy":    {wrapped: `{"__payload__": "{}", "copied_by_hrun": true}`, want: "none"},
		"of other hosts":   {plain: wrap(`{"n": 1}`), wrapped: `{"n": 2}`, want: "none"},
		"damaged":          {wrapped: wrap(`[`), want: "does not hold a JSON object"},
		"unknown type":     {wrapped: wrap(`{"n": {"__ansible_type": "EncryptedString"}}`), want: "type EncryptedString"},
	} {
		t.Run(name, func(t *testing.T) {
			files := newFactFiles(t)
			putFile(t, files.plain, c.plain, 2*time.Hour)
			putFile(t, files.wrapped, c.wrapped, c.wrappedAge)
			facts, err := files.read(t.Context(), 24*time.Hour)
			got := "none"
			if facts != nil {
				got, err = jinja.ToJSON(facts)
			}
			if err != nil {
				got = err.Error()
			}
			if !strings.Contains(got, c.want) {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func TestFactFilesAreWrittenInBothForms(t *testing.T) {
	const copied = `{"__payload__":"{\"n\": \"v\"}","copied_by_hrun":true}`
	for name, c := range map[string]struct {
		facts          *jinja.Dict
		old            string // in the wrapped file
		plain, wrapped string
	}{
		"new":             {jinja.DictOf("n", "v"), "", `{"n": "v"}`, copied},
		"replaced":        {jinja.DictOf("n", "v"), wrap("{}"), `{"n": "v"}`, copied},
		"cleared":         {nil, wrap("{}"), "", ""},
		"of another host": {jinja.DictOf("n", "v"), "{}", `{"n": "v"}`, "{}"},
		"with a type":     {jinja.DictOf("n", jinja.DictOf("__ansible_type", "x")), wrap("{}"), `{"n": {"__ansible_type": "x"}}`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			files := newFactFiles(t)
			putFile(t, files.wrapped, c.old, 0)
			if err := files.write(t.Context(), c.facts); err != nil {
				t.Fatal(err)
			}
			for path, want := range map[string]string{files.plain: c.plain, files.wrapped: c.wrapped} {
				got, _ := os.ReadFile(path)
				if strings.TrimSpace(string(got)) != want {
					t.Errorf("%s has %q, want %q", path, got, want)
				}
			}
		})
	}
}
