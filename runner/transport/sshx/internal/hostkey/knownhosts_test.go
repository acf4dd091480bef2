package hostkey

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
)

func TestKnownHostsFiles(t *testing.T) {
	t.Setenv("HOME", "/home/me")
	for _, c := range []struct {
		connection inventory.Connection
		want       []string
	}{
		{inventory.Connection{}, []string{"/home/me/.ssh/known_hosts", "/home/me/.ssh/known_hosts2", "/etc/ssh/ssh_known_hosts", "/etc/ssh/ssh_known_hosts2"}},
		{inventory.Connection{KnownHosts: []string{"/a"}}, []string{"/a", "/etc/ssh/ssh_known_hosts", "/etc/ssh/ssh_known_hosts2"}},
		{inventory.Connection{KnownHosts: []string{"/a"}, GlobalKnownHosts: []string{"/b"}}, []string{"/a", "/b"}},
	} {
		if got, err := Files(c.connection); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("got %v, %v, want %v", got, err, c.want)
		}
	}
}

// fullDisk is a file on a disk that has room for one more byte.
type fullDisk struct{ *os.File }

func (d fullDisk) Write(p []byte) (int, error) {
	n, _ := d.File.Write(p[:1])
	return n, syscall.ENOSPC
}

// A disk that is full leaves no part of a line.
func TestFullDisk(t *testing.T) {
	file := filepath.Join(t.TempDir(), "known_hosts")
	before := "other ssh-ed25519 AAAA"
	if err := os.WriteFile(file, []byte(before), 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(file, os.O_RDWR|os.O_APPEND, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := appendLine(fullDisk{f}, "node ssh-ed25519 AAAA\n"); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("got %v", err)
	}
	if after, err := os.ReadFile(file); string(after) != before {
		t.Errorf("left %q, %v", after, err)
	}
}
