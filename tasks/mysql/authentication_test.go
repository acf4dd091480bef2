//go:build soak

package mysql

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestSoakNoPassword(t *testing.T) {
	n := startNotes(t)
	u := User{Name: "open", Host: "%", Login: n.root}
	n.warns(u, "gets no password")
	n.Changes(u, "absent -> present")
	n.may(u, "DO 0", true)

	u = n.user("app", nil, nil)
	n.warns(u, "")
	n.Changes(u, "")
	u.Password = sh.Secret{}
	n.warns(u, "")
	u.Plugin = "sha256_password"
	if n.isMariaDB() {
		u.Plugin = "unix_socket"
		n.warns(u, "")
		n.Changes(u, "-> unix_socket")
		u.Plugin = native
	}
	n.warns(u, "gets no password")
	u.KeepPassword = true
	n.warns(u, "")
}

func TestSoakSecondPassword(t *testing.T) {
	n := startNotes(t)
	u := n.user("app", nil, nil)
	password, old := literal(u.Password.Reveal()), u
	old.Password = sh.NewSecret("old one")
	if n.isMariaDB() {
		n.sql("CREATE USER app@localhost IDENTIFIED VIA " + native + " USING PASSWORD(" + password + ") OR unix_socket")
		n.InSync(u)
		n.warns(u, "")
		n.sql("ALTER USER app@localhost IDENTIFIED VIA " + native + " USING PASSWORD(" + password + ") OR " + native + " USING PASSWORD('old one')")
	} else {
		n.Changes(old, "")
		n.warns(old, "")
		n.sql("ALTER USER app@localhost IDENTIFIED BY " + password + " RETAIN CURRENT PASSWORD")
	}
	n.InSync(u)
	n.warns(u, "[database-second-password]")
	n.may(old, "DO 0", true)
	n.warns(User{Name: "app", Login: n.root}, "")

	u.Password = sh.NewSecret("third one")
	want := "DISCARD OLD PASSWORD"
	if n.isMariaDB() {
		want = ""
	}
	n.warns(u, want)
	n.Changes(u, "(new)")
	n.may(old, "DO 0", want != "")
}

func TestSoakStrictPasswordValidation(t *testing.T) {
	n := startNotes(t)
	r := n.Run(script("INSTALL SONAME 'simple_password_check'", n.root))
	testenv.Need(t, "MariaDB with simple_password_check", r.Status == 0)
	u := n.user("app", nil, nil)
	other := u
	other.Password = sh.NewSecret("Another-password-1")
	explains := func(u User) {
		t.Helper()
		_, r := n.Apply(u)
		if r.Status == 0 || !strings.Contains(r.Stderr, "ERROR") || !strings.Contains(r.Stderr, "turn off strict_password_validation") {
			t.Errorf("got status %d and %q", r.Status, r.Stderr)
		}
	}
	explains(u)
	n.sql("CREATE USER app@localhost IDENTIFIED BY " + literal(u.Password.Reveal()))
	n.InSync(u)
	explains(other)
	n.sql("SET GLOBAL strict_password_validation = OFF")
	if strings.Contains(n.Probe(other), "refuses hashes") {
		t.Error("the probe ignores the setting")
	}
	n.Changes(other, "(new)")
}
