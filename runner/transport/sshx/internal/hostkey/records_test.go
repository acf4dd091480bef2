package hostkey

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/crypto/ssh"
)

// A recorded key is known without rereading the file, but additions by others are read.
func TestRecordedKeysAreNotReadAnew(t *testing.T) {
	const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
	public, _, _, _, err := ssh.ParseAuthorizedKey([]byte(key))
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "known_hosts")
	if err := os.WriteFile(file, []byte("first "+key+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var cache Cache
	knows := func(name string) {
		t.Helper()
		if known, err := cache.find([]string{file}, name); err != nil || len(known) != 1 {
			t.Errorf("%s: %v, %v", name, known, err)
		}
	}
	knows("first")
	before := cache.parsed[file]
	k := Checker{host: "second", port: "22", files: []string{file}, cache: &cache}
	if _, err := k.record(public); err != nil {
		t.Fatal(err)
	}
	knows("second")
	if cache.parsed[file] != before {
		t.Error("the file was read again")
	}
	if err := os.WriteFile(file, []byte("third "+key+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	knows("third")
}
