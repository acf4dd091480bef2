package inventory

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/value/source"
)

func TestParse(t *testing.T) {
	for _, text := range []string{"[web]\na ansible_port=2222\n", "web: {hosts: {a: {ansible_port: 2222}}}"} {
		inv, err := Parse("request", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if hosts, err := inv.Group("web"); err != nil || hosts[0].Connection.Port != 2222 {
			t.Errorf("%s: %v, %v", text, hosts, err)
		}
	}
	if _, err := Parse("request", []byte("a\nb ansible_port=x")); !strings.HasPrefix(fmt.Sprint(err), "request:2: ") {
		t.Errorf("got %v", err)
	}
}

func TestParsedTextCannotReachTheControlNode(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("VALUE", "a")
	if err := os.WriteFile("value", []byte("a"), 0o600); err != nil {
		t.Fatal(err)
	}
	decode := func(inv *Inventory) error { return inv.Parameters("v", new(string)) }
	for vars, use := range map[string]func(*Inventory) error{
		"v: {env: VALUE}":                decode,
		"v: {file: value}":               decode,
		"v: {command: [echo, a]}":        decode,
		"v: {secret: a}":                 decode,
		"ansible_password: {env: VALUE}": func(inv *Inventory) error { _, err := inv.Hosts()[0].WithPasswords(); return err },
		"pattern: 1":                     func(inv *Inventory) error { _, err := inv.Match("@value"); return err },
		"parameter: 1":                   func(inv *Inventory) error { _, err := inv.ReadFile("value"); return err },

		"ansible_connection: local":                     decode,
		"ansible_private_key_file: '${VALUE}'":          decode,
		"ansible_ssh_args: -o UserKnownHostsFile=value": decode,
		"ansible_ssh_args: -o IdentityAgent=./value":    decode,
		"ansible_ssh_args: -o ForwardAgent=yes":         decode,
	} {
		try := func(parse func(string, []byte) (*Inventory, error)) error {
			inv, err := parse("request", []byte("all: {hosts: {a: {"+vars+"}}}"))
			if err == nil {
				inv, err = inv.WithExtra("other=1")
			}
			if err != nil {
				return err
			}
			return use(inv.For(Run{Secret: func(string) (string, error) { return "a", nil }}))
		}
		if trusted, confined := try(Sources{}.Parse), try(Parse); trusted != nil || !errors.Is(confined, source.ErrConfined) {
			t.Errorf("%s: trusted %v, confined %v", vars, trusted, confined)
		}
	}
}

func TestParsedHostsStayConfinedInANewInventory(t *testing.T) {
	inv, err := Parse("request", []byte("all: {hosts: {a: {ansible_password: {command: [echo, ran]}}}}"))
	if err == nil {
		inv, err = New(append(inv.Hosts(), Host{Name: "own"})...)
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := inv.Hosts()[0].WithPasswords(); !errors.Is(err, source.ErrConfined) {
		t.Errorf("got %v", err)
	}
}
