package sshca

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/crypto/ssh"
)

// Certificate lets the holder of a key log in as certain users for a limited
// time. It permits a terminal and port forwarding, but not X11 or agent
// forwarding (see OpenSSH's PROTOCOL.certkeys).
type Certificate struct {
	Key      string   // the user's public key: a line of authorized_keys without options
	Identity string   // name of the holder, which sshd logs
	Users    []string // user names, or results of [Access.Principal]; 1 to 256, because to sshd an empty list means any user
	Serial   uint64   // serial number, which sshd logs; 0 for none

	// Sources lists the client networks that may use the certificate, as sshd sees
	// them; empty means any. Write a single address as 192.168.4.30/32.
	Sources []netip.Prefix

	// From and Until are the validity period, to the second. Both are required. Set
	// From slightly in the past to allow for clock skew.
	From, Until time.Time
}

// maxUsers is sshd's limit, SSHKEY_CERT_MAX_PRINCIPALS.
const maxUsers = 256

// Certify signs a certificate and returns the content of KEY-cert.pub, with the
// key's comment and a final newline. The result is deterministic, because the
// nonce, which is not secret, is derived from the certificate's content. The
// exception is an ECDSA or FIDO key in an agent, whose signatures always
// differ.
func (a CA) Certify(c Certificate) (string, error) {
	key, comment, err := c.check()
	if err != nil {
		return "", fmt.Errorf("certificate of %q: %w", c.Identity, err)
	}
	cert := &ssh.Certificate{
		Key:             key,
		CertType:        ssh.UserCert,
		Serial:          c.Serial,
		KeyId:           c.Identity,
		ValidPrincipals: c.Users,
		ValidAfter:      uint64(c.From.Unix()),
		ValidBefore:     uint64(c.Until.Unix()),
		Permissions:     ssh.Permissions{Extensions: map[string]string{"permit-port-forwarding": "", "permit-pty": ""}},
		SignatureKey:    a.signer.PublicKey(),
	}
	if len(c.Sources) > 0 {
		cert.CriticalOptions = map[string]string{sourceAddress: joined(c.Sources)}
	}
	nonce := sha256.Sum256(cert.Marshal())
	cert.Nonce = nonce[:]
	if err := a.sign(cert); err != nil {
		return "", fmt.Errorf("certificate of %q: %w", c.Identity, err)
	}
	line := strings.TrimSuffix(string(ssh.MarshalAuthorizedKey(cert)), "\n")
	return strings.TrimSuffix(line+" "+comment, " ") + "\n", nil
}

// sourceAddress is the certificate option that restricts client addresses; see
// ssh-keygen(1).
const sourceAddress = "source-address"

func joined(networks []netip.Prefix) string {
	all := make([]string, len(networks))
	for i, n := range networks {
		all[i] = n.String()
	}
	return strings.Join(all, ",")
}

// sign signs the certificate. Without a source of randomness, all in-memory
// keys sign deterministically.
func (a CA) sign(cert *ssh.Certificate) error {
	unsigned := cert.Marshal() // ends with the four-byte length of the empty signature
	text := unsigned[:len(unsigned)-4]
	var err error
	if rsa, ok := a.signer.(ssh.AlgorithmSigner); ok && a.signer.PublicKey().Type() == ssh.KeyAlgoRSA {
		cert.Signature, err = rsa.SignWithAlgorithm(nil, text, ssh.KeyAlgoRSASHA512) // sshd refuses SHA-1
	} else {
		cert.Signature, err = a.signer.Sign(nil, text)
	}
	return err
}

// check validates c, and returns the key and its comment.
func (c Certificate) check() (key ssh.PublicKey, comment string, err error) {
	key, comment, err = publicKey(c.Key)
	first, last := c.From.Unix(), c.Until.Unix()
	switch {
	case err != nil:
		return nil, "", err
	case !plain(c.Identity):
		return nil, "", errors.New("the identity is empty or has control characters")
	case len(c.Users) == 0:
		return nil, "", errors.New("no user is given: sshd would accept the certificate for any user")
	case len(c.Users) > maxUsers:
		return nil, "", fmt.Errorf("%d users are given, but sshd accepts at most %d", len(c.Users), maxUsers)
	case slices.ContainsFunc(c.Users, func(u string) bool { return !plain(u) || strings.Contains(u, ",") }):
		return nil, "", fmt.Errorf("one of the user names %q is invalid", c.Users)
	case slices.ContainsFunc(c.Sources, func(n netip.Prefix) bool { return !n.IsValid() || n != n.Masked() }):
		return nil, "", fmt.Errorf("the sources %s must all be network prefixes", joined(c.Sources)) // sshd would refuse every login
	case c.From.IsZero() || c.Until.IsZero() || first < 0:
		return nil, "", errors.New("both From and Until must be set to times after 1970")
	case first >= last:
		return nil, "", fmt.Errorf("the validity period from %s until %s is empty", stamp(c.From), stamp(c.Until))
	}
	return key, comment, nil
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// plain reports whether a name is non-empty and safe to log.
func plain(name string) bool {
	return name != "" && !strings.ContainsFunc(name, unicode.IsControl)
}

// publicKey parses one line of authorized_keys that is a key and nothing else.
func publicKey(text string) (key ssh.PublicKey, comment string, err error) {
	line := strings.TrimSpace(text)
	key, comment, options, _, err := ssh.ParseAuthorizedKey([]byte(line))
	_, certificate := key.(*ssh.Certificate)
	switch {
	case line == "":
		return nil, "", errors.New("no public key is given")
	case strings.Contains(line, "PRIVATE KEY"):
		return nil, "", errors.New("got a private key, want the public key")
	case strings.ContainsAny(line, "\r\n"):
		return nil, "", errors.New("the public key is more than one line")
	case err != nil:
		return nil, "", errors.New("the public key is damaged or invalid: want TYPE BASE64 [COMMENT]")
	case len(options) > 0:
		return nil, "", errors.New("the public key must not have options")
	case certificate:
		return nil, "", errors.New("got a certificate, want a plain public key")
	}
	return key, comment, nil
}
