package lookup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"unicode"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/atomicfile"
	"github.com/hrun-dev/hrun/internal/pycompat/pypath"
	"github.com/hrun-dev/hrun/internal/pycompat/pyrandom"
	"github.com/hrun-dev/hrun/internal/secret/pwhash"
	"github.com/hrun-dev/hrun/internal/value"
)

const (
	lowercase   = "abcdefghijklmnopqrstuvwxyz"
	uppercase   = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	digits      = "0123456789"
	punctuation = "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~"
	whitespace  = " \t\n\r\v\f"
)

// alphabets are the constants of Python's string module.
var alphabets = map[string]string{
	"ascii_letters": lowercase + uppercase, "ascii_lowercase": lowercase, "ascii_uppercase": uppercase,
	"digits": digits, "hexdigits": digits + "abcdefABCDEF", "octdigits": digits[:8],
	"punctuation": punctuation, "whitespace": whitespace, "printable": digits + lowercase + uppercase + punctuation + whitespace,
}

// credential is the content of a password file. The salt and the ident keep its hash stable.
type credential struct{ password, salt, ident string }

func password(c Context, term string, o *options) ([]any, error) {
	name, _ := o.parse(term, "length encrypt chars ident seed")
	if _, rest, _ := strings.Cut(name, " "); name == "" || assignment().MatchString(rest) {
		return nil, errors.New("expected a file, and any of length=, encrypt=, chars=, ident= and seed=")
	}
	fresh, err := newCredential(o)
	if err != nil || o.err != nil {
		return nil, err
	}
	got := fresh
	if name != os.DevNull {
		path, err := value.Place{Base: c.Dir()}.Resolve(name)
		if err != nil {
			return nil, err
		}
		if got, err = stored(c, path, fresh); err != nil {
			return nil, err
		}
	}
	seed, _ := jinja.String(o.given["seed"]) // newCredential has checked it
	c.Generated(got.password, seed)
	if fresh.salt == "" {
		return []any{got.password}, nil
	}
	if o.text("ident", got.ident) != got.ident && fresh.ident != "" {
		return nil, errors.New("the file has another ident")
	}
	hash, err := pwhash.Hash(c.Context(), got.password, pwhash.Options{Scheme: o.text("encrypt", ""), Salt: got.salt, Ident: got.ident})
	c.Generated(hash, got.password)
	return []any{hash}, err
}

func newCredential(o *options) (fresh credential, err error) {
	length, alphabet, g := o.integer("length", 20), alphabetOf(o), &pyrandom.Generator{}
	if length < 0 || length > 1<<20 || alphabet == "" {
		return fresh, errors.New("expected a length, and chars that are not empty")
	}
	if seed, ok := o.given["seed"].(int64); ok {
		g = pyrandom.FromInteger(big.NewInt(seed))
	} else if seed, ok := o.given["seed"].(jinja.BigInt); ok {
		g = pyrandom.FromInteger(seed.Int())
	} else if o.given["seed"] != nil {
		g = pyrandom.FromText(o.text("seed", ""))
	}
	fresh.password = g.Text(alphabet, int(length))
	scheme := o.text("encrypt", "")
	if scheme == "bcrypt" {
		fresh.ident = o.text("ident", "2b")
	}
	if scheme != "" {
		fresh.salt, err = pwhash.NewSalt(scheme)
	}
	return fresh, err
}

// alphabetOf joins the named sets and literal characters of the option chars.
func alphabetOf(o *options) (alphabet string) {
	sets, isList := jinja.List(o.given["chars"])
	if o.given["chars"] == nil {
		return lowercase + uppercase + digits + ".,:-_"
	}
	if !isList {
		text := o.text("chars", "")
		sets = listOf(strings.Split(text, ","))
		if strings.Contains(text, ",,") {
			alphabet = ","
		}
	}
	for _, set := range sets {
		text, err := asText(set)
		o.fail(err)
		if alphabets[text] != "" {
			text = alphabets[text]
		}
		alphabet += text
	}
	return strings.NewReplacer(`"`, "", "'", "").Replace(alphabet)
}

// stored returns the credential in a file, after adding from fresh what the file lacks.
func stored(c Context, path string, fresh credential) (credential, error) {
	got, complete, err := load(c, path, fresh)
	if complete || err != nil {
		return got, err
	}
	if err := c.Creatable(); err != nil {
		return got, fmt.Errorf("%s is missing or incomplete, and %w", path, err)
	}
	if c.Check() {
		return got, jinja.Unknown{Cause: "the password lookup, which has yet to write " + path}
	}
	if path, err = filepath.Abs(path); err != nil {
		return got, err
	}
	path = pypath.Real(path)
	defer c.Acted()
	dir, err := lockDir(filepath.Dir(path))
	if err != nil {
		return got, err
	}
	defer dir.Close()
	if got, complete, err = load(c, path, fresh); complete || err != nil { // another host was first
		return got, err
	}
	if err := got.save(path); err != nil {
		return got, err
	}
	return got, dir.Sync()
}

func load(c Context, path string, fresh credential) (got credential, complete bool, err error) {
	content, decrypted, err := c.ReadSecret(path)
	if errors.Is(err, fs.ErrNotExist) {
		return fresh, false, nil
	}
	got.password = strings.TrimRightFunc(string(content), unicode.IsSpace)
	if password, rest, found := strings.CutLast(got.password, " salt="); found {
		got.salt, got.ident, _ = strings.Cut(rest, " ident=")
		got.password = password
	}
	if decrypted {
		c.Conceal(got.password)
	}
	old := got
	got.salt, got.ident = cmp.Or(got.salt, fresh.salt), cmp.Or(got.ident, fresh.ident)
	if got != old && decrypted {
		err = fmt.Errorf("%s is encrypted, so a salt cannot be added to it", path)
	}
	return got, got == old, err
}

// lockDir creates and locks a directory until the result is closed. The lock also holds
// against other goroutines, since each opens the directory itself.
func lockDir(path string) (*os.File, error) {
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, err
	}
	dir, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	for err = unix.EINTR; errors.Is(err, unix.EINTR); {
		err = unix.Flock(int(dir.Fd()), unix.LOCK_EX)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("locking %s: %w", path, err), dir.Close())
	}
	return dir, nil
}

// save replaces the file at once, so that readers need no lock and a crash leaves no half.
func (c credential) save(path string) error {
	text := c.password
	if c.salt != "" {
		text += " salt=" + c.salt
	}
	if c.ident != "" {
		text += " ident=" + c.ident
	}
	return atomicfile.Write(path, []byte(text+"\n"), atomicfile.Options{Prefix: ".hrun-password-", Sync: true})
}
