//go:build lab

package lab

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
)

func (l *lab) testSecrets(t *testing.T) {
	password, vaulted, stored, given, printed := rand.Text(), rand.Text(), rand.Text(), rand.Text(), rand.Text()
	for _, h := range l.hosts {
		h.write(t, "/run/token", printed)
	}
	vault, err := ansiblevault.Encrypt("vaulted: "+vaulted+"\n", password, []byte(rand.Text()), "")
	check(t, err)
	for _, m := range []*machine{l.client, l.north.machine, l.south.machine} {
		check(t, os.WriteFile(filepath.Join(m.dir, "vault.yml"), []byte(vault), 0o600))
		check(t, os.WriteFile(filepath.Join(m.dir, "password"), []byte(password), 0o600))
	}
	l.apply(t, temporal, "secrets.yml", "--diff", "--vault-password-file", "password", "-e", "given="+given).exits(0)
	l.expectFiles(t, on(everywhere, "secrets", vaulted+" "+given+" "+printed))

	// Only the client has this one, so it must pass through the server.
	l.client.feed(t, stored, inProcess, "secret", "set", "stored", "-i", "hosts.ini").exits(0)
	l.apply(t, temporal, "login", "--diff", "--id", "the-last-run", "-e", "login.given="+given).exits(0)
	l.expectFiles(t, on(everywhere, "secrets", stored+" "+given+" "+printed))

	database := string(l.server.Contents())
	for _, public := range []string{l.north.queue, "the-last-run"} {
		if !reveals(database, public) {
			t.Errorf("the search does not find %q, which is stored in clear", public)
		}
	}
	for name, secret := range map[string]string{"vault password": password, "vaulted": vaulted, "stored": stored, "given": given, "printed": printed} {
		if reveals(database, secret) {
			t.Errorf("the database has the secret %q", name)
		}
		for _, text := range []string{secret + ".", "a" + secret, "ab" + secret + ".."} {
			if !reveals(base64.StdEncoding.EncodeToString([]byte(text)), secret) || !reveals(hex.EncodeToString([]byte(text)), secret) {
				t.Errorf("the search does not find the encodings of %q", text)
			}
		}
	}
}

// reveals reports whether data has the value in clear, in hexadecimal, or anywhere in base64.
func reveals(data, value string) bool {
	digits := hex.EncodeToString([]byte(value))
	forms := []string{value, digits, strings.ToUpper(digits)}
	for skip := range 3 {
		rest := []byte(value[skip:])
		groups := rest[:len(rest)/3*3]
		forms = append(forms, base64.StdEncoding.EncodeToString(groups), base64.URLEncoding.EncodeToString(groups))
	}
	return slices.ContainsFunc(forms, func(form string) bool { return strings.Contains(data, form) })
}
