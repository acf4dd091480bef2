package sourceline

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/diag/errpos"
)

func TestOf(t *testing.T) {
	for _, c := range []struct {
		name, file, text string
		line, within     int
		want             string
	}{
		{"plain", "a.yml", "a: 1\nb: c: d\r\n", 2, 1, "b: c: d"},
		{"no_log on the line", "a.yml", "- {shell: x, no_log: true}\n", 1, 1, ""},
		{"no_log above", "a.yml", "- no_log: true\n  shell: x\n", 2, 1, ""},
		{"no_log below", "a.yml", "- shell: |\n    x\n\n  name: y\n  no_log: true\n", 1, 1, ""},
		{"no_log after the block", "a.yml", "- block:\n  - shell: x\n  - shell: y\n  no_log: true\n", 2, 1, ""},
		{"no_log of the play", "a.yml", "- no_log: true\n  tasks:\n  - shell: x\n  - shell: y\n", 4, 1, ""},
		{"no_log of other tasks", "a.yml", "- shell: w\n  no_log: true\n- shell: x\n- no_log: true\n  shell: y\n", 3, 1, "- shell: x"},
		{"literal block", "a.yml", "a: |\n  one\n  {{ two\n", 1, 2, "  {{ two"},
		{"folded block", "a.yml", "a: >-\n  one\n  {{ two\n", 1, 1, ""},
		{"beyond the end", "a.yml", "a: 1", 2, 1, ""},
		{"only a variable", "a.j2", "password = {{ db_pasword }}", 1, 1, "password = {{ db_pasword }}"},
		{"after a secret", "a.yml", "token: abcdefgh\nb: c: d", 2, 1, "b: c: d"},
		{"unclosed password", "a.yml", `db_password: "hunter2`, 1, 1, ""},
		{"missing colon", "a.yml", `db_password hunter2`, 1, 1, ""},
		{"default in a tag", "a.j2", "x={{ db_password | default('hunter2') }}", 1, 1, ""},
		{"below a secret", "a.yml", "passwords:\n  staff:\n    alice: a: b", 3, 1, ""},
		{"list of secrets", "a.yml", "tokens:\n- one\n- a: b: c", 3, 1, ""},
		{"rest of a secret", "a.yml", "password: one\ntwo", 2, 1, ""},
		{"URL", "a.yml", "db: postgres://app:hunter2@db/x: y", 1, 1, ""},
		{"private key", "a.j2", "-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBg {{ x }}", 2, 1, ""},
		{"encrypted", "a.yml", "$ANSIBLE_VAULT;1.1;AES256\n6162", 2, 1, ""},
		{"file of secrets", "secrets.yml", "a: b: c", 1, 1, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), c.file)
			if err := os.WriteFile(path, []byte(c.text), 0o600); err != nil {
				t.Fatal(err)
			}
			err := errpos.At("outer.yml", 1, errpos.At(path, c.line, errpos.Within(c.within, errors.New("x"))))
			if _, got := Of(err); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
