// Package identity reads the keys and certificates that a user logs in with, from files and
// from the SSH agent.
package identity

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"
	"time"

	"github.com/melbahja/goph"
	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/sshfile"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/sshkey"
)

// keyLimit is how long the file of a key may be, in bytes. The longest keys
// have a hundredth of it.
const keyLimit = 1 << 20

// Key is a key file with the files next to it.
type Key struct {
	File        string // of the private key
	signer      ssh.Signer
	public      ssh.PublicKey    // nil if it is not known
	certificate *ssh.Certificate // from FILE-cert.pub; nil if there is none
	Locked      bool             // the private key needs a passphrase
	AgentOnly   bool             // hrun can read only the public key
	Exposed     fs.FileMode      // not 0 if others may read the private key, which is not used then
}

// readKey reads a private key, and the public key and certificate next to it. The
// private key may be missing or encrypted if the public key identifies a key in the
// agent.
func readKey(file string) (*Key, error) {
	k := &Key{File: file}
	var err error
	k.certificate, err = readCertificate(file + "-cert.pub")
	if err != nil {
		return nil, err
	}
	text, err := sshfile.Read(file, keyLimit)
	if err == nil {
		k.signer, err = goph.GetSignerForRawKey(text, "")
	}
	var needed *ssh.PassphraseMissingError
	switch {
	case err == nil:
		k.public = k.signer.PublicKey()
	case errors.As(err, &needed):
		k.Locked, k.public = true, needed.PublicKey
	case !errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("key %s: %w", file, err)
	}
	k.Exposed = exposure(file)
	if k.Exposed != 0 {
		k.signer = nil
	}
	if k.public == nil {
		public, readErr := readPublic(file + ".pub")
		switch {
		case readErr == nil:
			k.public = public
		case k.certificate != nil:
			k.public = k.certificate.Key
		case !k.Locked:
			return nil, fmt.Errorf("key: %w", err)
		}
	}
	return k, nil
}

// exposure returns the mode of a private key that others may read. As for
// ssh(1), only a file of one's own can be: the mode of others' files is not up
// to the user.
func exposure(file string) fs.FileMode {
	info, err := os.Stat(file)
	if err != nil {
		return 0
	}
	owner, known := info.Sys().(*syscall.Stat_t)
	if !known || int(owner.Uid) != os.Getuid() || info.Mode().Perm()&0o077 == 0 {
		return 0
	}
	return info.Mode().Perm()
}

// Parse reads a private key that is not in a file, but in a variable.
func Parse(text, passphrase string) (*Key, error) {
	k := &Key{File: "ansible_private_key"}
	var err error
	k.signer, err = goph.GetSignerForRawKey([]byte(text), passphrase)
	if missing := (*ssh.PassphraseMissingError)(nil); errors.As(err, &missing) {
		err = errors.New("it is protected by a passphrase: set ansible_private_key_passphrase")
	}
	if err != nil {
		return nil, fmt.Errorf("the key in ansible_private_key: %w", err)
	}
	k.public = k.signer.PublicKey()
	return k, nil
}

// FromSigner returns a key that a program has supplied.
func FromSigner(s ssh.Signer) *Key {
	return &Key{File: "the key " + ssh.FingerprintSHA256(sshkey.Plain(s.PublicKey())), signer: s, public: s.PublicKey()}
}

// NeedsAgent reports whether only the agent can sign with the key.
func (k *Key) NeedsAgent() bool { return k.signer == nil }

func readPublic(file string) (ssh.PublicKey, error) {
	text, err := sshfile.Read(file, keyLimit)
	if err != nil {
		return nil, err
	}
	public, _, _, _, err := ssh.ParseAuthorizedKey(text)
	return public, err
}

// readCertificate returns nil if there is no such file.
func readCertificate(file string) (*ssh.Certificate, error) {
	public, err := readPublic(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("certificate %s: %w", file, err)
	}
	certificate, ok := public.(*ssh.Certificate)
	if !ok {
		return nil, fmt.Errorf("certificate %s: it holds a plain key", file)
	}
	return certificate, nil
}

// belongsTo reports whether signer signs with this key.
func (k *Key) belongsTo(signer ssh.Signer) bool {
	return k.public != nil && sshkey.Equal(k.public, signer.PublicKey())
}

// withCertificate returns the signer, preceded by the certificate if it matches
// and is valid.
func (k *Key) withCertificate(signer ssh.Signer, now time.Time) []ssh.Signer {
	if k.certificate != nil && k.CheckValidity(now) == nil {
		if certified, err := ssh.NewCertSigner(k.certificate, signer); err == nil {
			return []ssh.Signer{certified, signer}
		}
	}
	return []ssh.Signer{signer}
}
