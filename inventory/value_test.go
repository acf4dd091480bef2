package inventory

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value/decode"
)

// Text stays text, even if YAML would give it another type.
func TestNewValueOfText(t *testing.T) {
	for _, text := range []string{"a\tb", "---", "...", ".inf", "? x", "yes", "0x10", "~", "", "- a", "a: b", "# c", " a ", "a\r\nb\n"} {
		v, err := NewValue(text)
		var got string
		if err == nil {
			err = decode.Into(v.node, &got)
		}
		if got != text || err != nil {
			t.Errorf("%q became %q, %v", text, got, err)
		}
	}
}

// Nothing that is named like a password prints itself, in no way.
func TestSecretsDoNotPrint(t *testing.T) {
	hidden, err := NewValue("geheim")
	if err != nil {
		t.Fatal(err)
	}
	nested, err := NewValue(map[string]any{"password": "geheim", "tokens": []string{"geheim"}})
	if err != nil {
		t.Fatal(err)
	}
	inv, err := New(Host{Name: "h", Vars: Vars{"ansible_password": hidden, "db_pass": hidden, "x": nested}, Connection: Connection{Become: Become{Password: "geheim"}}})
	if err != nil {
		t.Fatal(err)
	}
	h, _ := inv.Host("h")
	if h.Connection.Password != "geheim" {
		t.Errorf("the password itself is %q", string(h.Connection.Password))
	}
	written, err := json.Marshal(h)
	if err != nil {
		t.Fatal(err)
	}
	for _, printed := range []string{fmt.Sprint(h), fmt.Sprintf("%+v", h), fmt.Sprintf("%#v", h), fmt.Sprintf("%v %s", h.Vars, h.Connection.Password), string(written)} {
		if strings.Contains(printed, "geheim") || !strings.Contains(printed, secret.Placeholder) {
			t.Errorf("%s", printed)
		}
	}
}

// Of two passwords under different names only one counts, and neither is shown.
func TestPasswordThatDoesNotCountIsSecret(t *testing.T) {
	inv := loadText(t, "h ansible_password=first-horse ansible_ssh_pass=second-horse")
	h, _ := inv.Host("h")
	if h.Connection.Password != "second-horse" || !slices.Contains(inv.Secrets(), "first-horse") {
		t.Errorf("the password is %q, and %d are known", string(h.Connection.Password), len(inv.Secrets()))
	}
}
