package transport

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/inventory"
)

// Uploads names the files that one connection uploads, so that files left by a
// killed run can be recognized.
//
// An uploader holds the host's lock, and the names contain a digest of everything
// that identifies that lock and the host. So a leftover never belongs to a run in
// progress.
type Uploads struct{ all, own string }

// NewUploads returns the names for a new connection to a host.
func NewUploads(h inventory.Host) Uploads {
	c := h.Connection
	of := []string{h.Name, string(c.Kind), cmp.Or(c.Container.Name, c.Address), fmt.Sprint(c.Port), cmp.Or(c.Container.User, c.User), fmt.Sprint(c.Become.Enabled), c.Become.User, c.State}
	if c.Scope != "" {
		of = append(of, c.Scope)
	}
	lock := stable.Quote(of)
	sum := sha256.Sum256([]byte(lock))
	all := "hrun-" + hex.EncodeToString(sum[:6]) + "-"
	return Uploads{all: all, own: all + rand.Text()}
}

// New returns a name that no other file has.
func (u Uploads) New() string { return u.own + "-" + rand.Text() }

// Left reports whether the name starts with that of an earlier connection's upload.
func (u Uploads) Left(name string) bool {
	return strings.HasPrefix(name, u.all) && !strings.HasPrefix(name, u.own)
}
