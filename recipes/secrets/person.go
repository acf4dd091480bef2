package secrets

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"filippo.io/age"
	"filippo.io/age/agessh"
	"filippo.io/age/armor"
	"filippo.io/age/plugin"
	"golang.org/x/crypto/ssh"
)

// Person prompts the user for the passphrase of an identity, and on behalf of
// age plugins, such as those for hardware keys. Stores that share a Person ask
// for each passphrase once. It is safe for concurrent use.
type Person struct {
	// Ask returns the answer to a question, such as "passphrase of FILE", typed
	// without echo.
	Ask func(question string) (string, error)

	// Tell shows a message from a plugin, such as a request to touch a key.
	Tell func(message string)

	mu   sync.Mutex
	read map[[sha256.Size]byte]unlocked // by the text
}

// unlocked caches parsed identities. It caches errors too, or every secret
// would prompt again.
type unlocked struct {
	all []age.Identity
	err error
}

// unlock returns the identities in text; name is used in errors. A nil Person
// never prompts.
func (p *Person) unlock(name string, text []byte) ([]age.Identity, error) {
	if p == nil {
		return p.parse(name, text)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	sum := sha256.Sum256(text)
	known, ok := p.read[sum]
	if !ok {
		if p.read == nil {
			p.read = map[[sha256.Size]byte]unlocked{}
		}
		known.all, known.err = p.parse(name, text)
		p.read[sum] = known
	}
	return known.all, known.err
}

// locked reports whether the identities in text need user interaction.
func (p *Person) locked(text []byte) bool {
	if p != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		if known, ok := p.read[sha256.Sum256(text)]; ok {
			return slices.ContainsFunc(known.all, func(i age.Identity) bool { _, ok := i.(*plugin.Identity); return ok })
		}
	}
	var missing *ssh.PassphraseMissingError
	_, err := ssh.ParseRawPrivateKey(text)
	return isEncrypted(text) || bytes.Contains(text, []byte(pluginPrefix)) || errors.As(err, &missing)
}

// isEncrypted reports whether "age -p" may have written the text.
func isEncrypted(text []byte) bool {
	return bytes.HasPrefix(text, []byte("age-encryption.org/")) || isArmored(text)
}

func isArmored(text []byte) bool { return bytes.HasPrefix(bytes.TrimSpace(text), []byte(armor.Header)) }

func (p *Person) parse(name string, text []byte) ([]age.Identity, error) {
	switch {
	case isEncrypted(text):
		return p.decrypt(name, text)
	case bytes.Contains(text, []byte("-----BEGIN ")):
		identity, err := p.ssh(name, text)
		return []age.Identity{identity}, err
	}
	var all []age.Identity
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		switch {
		case line == "" || line[0] == '#':
		case strings.HasPrefix(line, pluginPrefix) && p == nil:
			return nil, fmt.Errorf("%w: %s needs an age plugin, but plugins are disabled in non-interactive use", ErrNoIdentity, name)
		case strings.HasPrefix(line, pluginPrefix):
			identity, err := plugin.NewIdentity(line, p.ui())
			if err != nil {
				return nil, notIdentity(name)
			}
			all = append(all, identity)
		default:
			parsed, err := age.ParseIdentities(strings.NewReader(line))
			if err != nil {
				return nil, notIdentity(name)
			}
			all = append(all, parsed...)
		}
	}
	if all == nil {
		return nil, notIdentity(name)
	}
	return all, nil
}

// notIdentity does not show the reason, which may quote the file.
func notIdentity(name string) error {
	return fmt.Errorf("%w: %s holds neither age identities nor an OpenSSH private key", ErrNoIdentity, name)
}

// decrypt reads a file with identities that "age -p" has encrypted.
func (p *Person) decrypt(name string, text []byte) ([]age.Identity, error) {
	passphrase, err := p.passphrase(name)
	if err != nil {
		return nil, err
	}
	identity, err := age.NewScryptIdentity(passphrase)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrNoIdentity, name, err)
	}
	var sealed io.Reader = bytes.NewReader(text)
	if isArmored(text) {
		sealed = armor.NewReader(sealed)
	}
	var wrong *age.NoIdentityMatchError
	opened, err := age.Decrypt(sealed, identity)
	if errors.As(err, &wrong) {
		return nil, wrongPassphrase(name)
	}
	if err == nil {
		text, err = io.ReadAll(io.LimitReader(opened, longest))
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrNoIdentity, name, err)
	}
	if isEncrypted(text) {
		return nil, notIdentity(name)
	}
	return p.parse(name, text)
}

func wrongPassphrase(name string) error {
	return fmt.Errorf("%w: wrong passphrase for %s", ErrNoIdentity, name)
}

// ssh reads an OpenSSH private key.
func (p *Person) ssh(name string, pem []byte) (age.Identity, error) {
	identity, err := agessh.ParseIdentity(pem)
	var locked *ssh.PassphraseMissingError
	switch {
	case err == nil:
		return identity, nil
	case !errors.As(err, &locked):
		return nil, fmt.Errorf("%w: %s: %w", ErrNoIdentity, name, err)
	}
	passphrase, err := p.passphrase(name)
	if err != nil {
		return nil, err
	}
	key, err := ssh.ParseRawPrivateKeyWithPassphrase(pem, []byte(passphrase))
	if err != nil {
		return nil, wrongPassphrase(name)
	}
	switch key := key.(type) {
	case *ed25519.PrivateKey:
		return agessh.NewEd25519Identity(*key)
	case *rsa.PrivateKey:
		return agessh.NewRSAIdentity(key)
	}
	return nil, fmt.Errorf("%w: %s has a key type that cannot decrypt; use Ed25519 or RSA", ErrNoIdentity, name)
}

func (p *Person) passphrase(name string) (string, error) {
	if p == nil || p.Ask == nil {
		return "", fmt.Errorf("%w: %s is protected with a passphrase, and there is no way to prompt for it", ErrNoIdentity, name)
	}
	passphrase, err := p.Ask("passphrase of " + name)
	if err != nil {
		return "", fmt.Errorf("%w: %s is protected with a passphrase: %w", ErrNoIdentity, name, err)
	}
	return passphrase, nil
}

// ui returns the user interface for plugins. Without Ask and Tell, prompts
// fail.
func (p *Person) ui() *plugin.ClientUI {
	if p == nil || p.Ask == nil || p.Tell == nil {
		return &plugin.ClientUI{}
	}
	of := func(name, message string) string { return "age-plugin-" + name + ": " + message }
	return &plugin.ClientUI{
		DisplayMessage: func(name, message string) error {
			p.Tell(of(name, message))
			return nil
		},
		RequestValue: func(name, prompt string, _ bool) (string, error) { return p.Ask(of(name, prompt)) },
		Confirm: func(name, prompt, yes, no string) (bool, error) {
			if no == "" {
				_, err := p.Ask(of(name, fmt.Sprintf("%s (Enter: %s)", prompt, yes)))
				return err == nil, err
			}
			answer, err := p.Ask(of(name, fmt.Sprintf("%s (1: %s, 2: %s)", prompt, yes, no)))
			if err == nil && answer != "1" && answer != "2" {
				err = errors.New("neither 1 nor 2")
			}
			return answer == "1", err
		},
		WaitTimer: func(name string) { p.Tell(of(name, "waiting for the plugin")) },
	}
}
