package plan

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestSignature(t *testing.T) {
	path, key := filepath.Join(t.TempDir(), "plan"), sh.NewSecret("key")
	want := Plan{Format: Format, Recipes: []string{"toy"}, Files: map[string]string{"/hosts": "1"}, Tasks: some}
	if err := want.WriteSigned(path, key); err != nil {
		t.Fatal(err)
	}
	got, signature, err := ReadSigned(path)
	if err != nil || !reflect.DeepEqual(got, want) || !signature.By(key) || signature.By(sh.NewSecret("another")) || signature.By(sh.Secret{}) {
		t.Errorf("%v\n%+v\n%+v", err, got, want)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for name, altered := range map[string][]byte{
		"another value":        bytes.Replace(text, []byte("toy"), []byte("boy"), 1),
		"another order":        bytes.Replace(append([]byte(`{"hrun_plan": 3,`), text[1:]...), []byte("\n  \"hrun_plan\": 3,"), nil, 1),
		"a later value":        bytes.Replace(text, []byte("\"\n}"), []byte("\",\n  \"recipes\": [\"boy\"]\n}"), 1),
		"an earlier signature": bytes.Replace(text, []byte(`"hrun":`), []byte(`"mac": "0", "hrun":`), 1),
	} {
		if err := os.WriteFile(path, altered, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, signature, err := ReadSigned(path); err != nil || signature.By(key) || signature.IsZero() {
			t.Errorf("%s: %v, signed: %v", name, err, signature.By(key))
		}
	}
	if err := want.Write(path); err != nil {
		t.Fatal(err)
	}
	if _, signature, err := ReadSigned(path); err != nil || !signature.IsZero() || signature.By(key) {
		t.Errorf("without a key: %v, signed: %v", err, !signature.IsZero())
	}
}
