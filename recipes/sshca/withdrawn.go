package sshca

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// withdrawn removes the files of a [Login]. A different key at that path
// belongs to the user, and is kept with its certificate.
type withdrawn struct {
	Path   string // of the private key
	Digest string // SHA-256 of the file, in hexadecimal; safe to show, since the key is random
}

var (
	_ tasks.Task    = withdrawn{}
	_ tasks.Sampler = withdrawn{}
)

func newWithdrawn(path string, key KeyPair) withdrawn {
	return withdrawn{path, fmt.Sprintf("%x", sha256.Sum256([]byte(key.Private.Reveal())))}
}

func (w withdrawn) String() string { return "no login key " + w.Path }

// Probe prints the digest of the file, or "absent".
func (w withdrawn) Probe() sh.Script {
	return "if [ -f " + sh.Word(w.Path) + " ]; then sha256sum <" + sh.Word(w.Path) + "; else echo absent; fi"
}

// Plan removes the private key last, because the probe looks only at that file.
func (w withdrawn) Plan(got string) (c tasks.Change, err error) {
	is, _, _ := strings.Cut(strings.TrimSpace(got), " ")
	switch {
	case is == w.Digest:
		c.Differ("key", "present", "absent", sh.Cmd("rm", "-f", "--", w.Path+"-cert.pub", w.Path+".pub")+" && "+sh.Cmd("rm", "-f", "--", w.Path))
	case is != "absent" && len(is) != len(w.Digest):
		err = fmt.Errorf("probe printed %q, want a digest", got)
	}
	return c, err
}

// Sample simulates a key that exists at first.
func (w withdrawn) Sample() (before, after string) { return w.Digest + "  -\n", "absent\n" }
