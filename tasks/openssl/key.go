package openssl

import (
	"fmt"
	"io/fs"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// KeyType is an algorithm with its size. RSA may have other sizes too, such as "rsa-3072".
type KeyType string

// The types of keys.
const (
	P256    KeyType = "ecdsa-p256"
	P384    KeyType = "ecdsa-p384"
	P521    KeyType = "ecdsa-p521"
	RSA2048 KeyType = "rsa-2048"
	RSA4096 KeyType = "rsa-4096"
	Ed25519 KeyType = "ed25519" // browsers do not accept it
)

var keyTypeForm = lazyregexp.New(`^(|ecdsa-p(256|384|521)|rsa-[1-9]\d{3,4}|ed25519)$`)

// PrivateKey is a private key in PEM form, without a passphrase. A file that openssl cannot
// read as such is an error, and is never replaced.
type PrivateKey struct {
	Path string // absolute; its directory must exist

	// Type, if set, also replaces a key of another type. Empty accepts any key, and means
	// P256 for a new one.
	Type KeyType

	Mode  fs.FileMode // 0 means 0600
	Owner string      // user:group, by name or ID; empty keeps the current owner
}

var (
	_ tasks.Task    = PrivateKey{}
	_ tasks.Sampler = PrivateKey{}
)

func (k PrivateKey) output() output { return newOutput(k.Path, k.Mode, 0o600, k.Owner) }

// Validate checks the path, type, mode and owner.
func (k PrivateKey) Validate() error {
	if !keyTypeForm().MatchString(string(k.Type)) {
		return fmt.Errorf("%q is not a type of key; use for example %s, %s or %s", k.Type, P256, RSA4096, Ed25519)
	}
	return k.output().check()
}

func (k PrivateKey) String() string { return "private key " + k.Path }

// Probe prints the file's mode and owner, and the public key.
func (k PrivateKey) Probe() sh.Script {
	return k.output().probe(section("key", k.Path, publicKey(k.Path)))
}

// Plan generates the key, or corrects its mode and owner.
func (k PrivateKey) Plan(got string) (tasks.Change, error) {
	if err := k.Validate(); err != nil {
		return tasks.Change{}, err
	}
	sections, c, err := k.output().read(got)
	if sections == nil {
		return c, err
	}
	if err := checkReadable(k.Path, sections["key"]); err != nil {
		return tasks.Change{}, err
	}
	was := KeyType("absent")
	if text := sections["key"]; text != absent {
		key, ok := decode[keyInfo](text)
		if !ok && text != simulated {
			return tasks.Change{}, invalidKey(k.Path)
		}
		was = key.keyType()
		if !ok || k.Type == "" || k.Type == was {
			return c, err
		}
	}
	if k.Type == "" {
		k.Type = P256
	}
	c.Steps = nil
	c.Differ("key", string(was), string(k.Type), k.output().write(k.generate()))
	return c, err
}

func invalidKey(path string) error {
	return fmt.Errorf("%s is not a private key, or has a passphrase", path)
}

// generate hides the progress that openssl reports, but not its errors.
func (k PrivateKey) generate() sh.Script {
	options := []string{"genpkey", "-algorithm", "ED25519"}
	if bits, ok := strings.CutPrefix(string(k.Type), "rsa-"); ok {
		options = []string{"genpkey", "-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:" + bits}
	} else if bits, ok := strings.CutPrefix(string(k.Type), "ecdsa-p"); ok {
		options = []string{"genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-" + bits}
	}
	return sh.Group(sh.Cmd("openssl", options...) + ` -out "./$n" 2>"./$n~" || { cat "./$n~" >&2; false; }`)
}

// simulated stands for the desired key or certificate in a sample.
const simulated = "simulated\n"

// Sample simulates a key that does not exist yet.
func (k PrivateKey) Sample() (before, after string) {
	before, after = k.output().sample()
	return before + "== key\n" + absent, after + "== key\n" + simulated
}
