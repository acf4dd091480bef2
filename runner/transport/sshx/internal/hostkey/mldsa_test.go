package hostkey

import (
	"crypto/ed25519"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/inventory"
)

func TestHostWithAnMLDSAKeyIsNotNew(t *testing.T) {
	const mldsa = " ssh-mldsa44-ed25519@openssh.com AAAAIXNzaC1tbGRzYTQ0LWVkMjU1MTlAb3BlbnNzaC5jb20AAAAA\n"
	shown, err := ssh.NewPublicKey(make(ed25519.PublicKey, ed25519.PublicKeySize))
	if err != nil {
		t.Fatal(err)
	}
	for text, refused := range map[string]bool{
		"web" + mldsa:    true,
		"db,web" + mldsa: true,
		"db" + mldsa:     false,
		"#,web" + mldsa:  false,
		"web" + mldsa + recordLine("web", "22", shown): false,
	} {
		file := filepath.Join(t.TempDir(), "known_hosts")
		err := os.WriteFile(file, []byte(text), 0o600)
		if err != nil {
			t.Fatal(err)
		}
		k := &Checker{host: "web", port: "22", policy: inventory.AcceptNew, files: []string{file}, cache: &Cache{}}
		k.rules.settings = &sshconfig.Settings{}
		k.known, err = k.records()
		if err != nil {
			t.Fatal(err)
		}
		err = k.Begin("web", false).Check(t.Context(), shown)
		if (err != nil) != refused || strings.Contains(k.Hint(err), sshconfig.UseSystem) != refused {
			t.Errorf("%q: %v, with the hint %q", text, err, k.Hint(err))
		}
	}
}
