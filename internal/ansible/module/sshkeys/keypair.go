package sshkeys

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"math/big"
	"path"
	"strconv"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/keyfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func opensshKeypair(c *module.Call) (module.Result, error) {
	c.Require("path")
	c.Choice("backend", "auto", "opensshbin", "cryptography")
	c.Choice("private_key_format", "auto", "ssh")
	k := keypair{
		Path: c.String("path"), Absent: c.Choice("state", "present", "absent") == "absent", Attributes: filecall.Read(c.Args),
		Type: c.Choice("type", "rsa", "dsa", "ecdsa", "ed25519"), Passphrase: sh.NewSecret(c.String("passphrase")),
		Comment: c.String("comment"), SetComment: c.Has("comment"),
		Regenerate: c.Choice("regenerate", "partial_idempotence", "full_idempotence", "never", "fail", "always"),
	}
	if c.Bool("force", false) {
		k.Regenerate = "always"
	}
	k.Bits = c.Int("size", map[string]int{"rsa": 4096, "dsa": 1024, "ecdsa": 256}[k.Type])
	switch {
	case k.Type == "ed25519":
		k.Bits = 256
	case k.Type == "rsa" && k.Bits < 1024, k.Type == "dsa" && k.Bits != 1024, k.Type == "ecdsa" && k.Bits != 256 && k.Bits != 384 && k.Bits != 521:
		c.Invalid("a key of the type %s cannot have %d bits", k.Type, k.Bits)
	}
	if strings.Contains(k.Comment+k.Passphrase.Reveal(), "\n") {
		c.Invalid("comment and passphrase must not contain a newline")
	}
	o, err := c.Do(k)
	if err != nil {
		return nil, err
	}
	p, err := readPair(o.Before)
	result := module.Result{"filename": p.private.Path, "type": k.Type, "size": k.Bits}
	if o.Planned {
		return result, err
	}
	if !k.Absent {
		p, err = readPair(filecall.After(o))
	}
	if kind, bits := p.key.describe(); kind != "" && !k.Absent {
		result["type"], result["size"] = kind, bits
	}
	result["public_key"], result["fingerprint"], result["comment"] = string(p.key), p.key.fingerprint(), p.comment
	return result, err
}

// keypair is the task of openssh_keypair. The private key never leaves the host.
type keypair struct {
	Path, Type, Comment, Regenerate string
	Bits                            int
	SetComment, Absent              bool
	Passphrase                      sh.Secret
	Attributes                      fileattr.Attributes // of both files
}

func (k keypair) String() string { return "SSH key " + k.Path }

func (k keypair) Secrets() []sh.Secret { return []sh.Secret{k.Passphrase} }

// Probe prints the public half of the private key, or a word, and then both files. The key is
// piped, because ssh-keygen(1) refuses a file that a group may read.
func (k keypair) Probe() sh.Script {
	private, public := k.Attributes.Look(hostfile.Path{Name: k.Path}), k.Attributes.Look(hostfile.Path{Name: k.Path + ".pub"})
	private.Follow, public.Follow, public.Text = true, true, true
	derive := sh.Script(`cat "$key" | ssh-keygen -y -P '' -f /dev/stdin`)
	if !k.Passphrase.IsZero() {
		derive = "! " + derive + ` >/dev/null && copy=$(mktemp) && trap 'rm -f "$copy"' 0 && cat "$key" >"$copy" && ` +
			sh.Feed([]byte(k.Passphrase.Reveal()+"\n"), `DISPLAY= SSH_ASKPASS_REQUIRE=never setsid ssh-keygen -y -f "$copy"`)
	}
	return login.Directory + "key=" + private.Path.Word() + `
if ! command -v ssh-keygen >/dev/null; then echo nokeygen
elif [ ! -f "$key" ]; then echo absent
elif [ ! -r "$key" ]; then printf 'cannot read %s\n' "$key" >&2; exit 1
else ` + sh.Subshell(derive) + ` 2>/dev/null || echo unreadable
fi
` + sh.Lines(sh.Subshell(private.Probe()), sh.Group(public.Probe()))
}

// publicKey is "TYPE BASE64", or empty.
type publicKey string

func parsePublic(line string) (key publicKey, comment string) {
	f := append(strings.SplitN(strings.TrimSpace(line), " ", 3), "", "")
	if f[1] == "" {
		return "", ""
	}
	return publicKey(f[0] + " " + f[1]), f[2]
}

func (k publicKey) blob() []byte {
	_, encoded, _ := strings.Cut(string(k), " ")
	blob, _ := base64.StdEncoding.DecodeString(encoded)
	return blob
}

func (k publicKey) fingerprint() string {
	if k == "" {
		return ""
	}
	sum := sha256.Sum256(k.blob())
	return "SHA256:" + base64.RawStdEncoding.EncodeToString(sum[:])
}

func (k publicKey) describe() (kind string, bits int) {
	kind, _, _ = strings.Cut(string(k), " ")
	var rsa struct {
		Kind string
		E, N *big.Int
	}
	switch size, curve := strings.CutPrefix(kind, "ecdsa-sha2-nistp"); {
	case curve:
		bits, _ = strconv.Atoi(size)
		return "ecdsa", bits
	case kind == "ssh-ed25519":
		return "ed25519", 256
	case kind == "ssh-dss":
		return "dsa", 1024
	case kind == "ssh-rsa" && ssh.Unmarshal(k.blob(), &rsa) == nil:
		return "rsa", rsa.N.BitLen()
	}
	return kind, 0
}

// pair is the output of the probe.
type pair struct {
	word            string
	key, listed     publicKey // from the private key, and in the public file
	comment         string
	private, public hostfile.File
}

func readPair(got string) (p pair, err error) {
	p.word, got, _ = strings.Cut(got, "\n")
	p.private, got, err = hostfile.Parse(got)
	if err == nil {
		p.public, _, err = hostfile.Parse(got)
	}
	p.key, _ = parsePublic(p.word)
	p.listed, p.comment = parsePublic(p.public.Text)
	return p, err
}

func (k keypair) Plan(got string) (c tasks.Change, err error) {
	p, err := readPair(got)
	switch {
	case err != nil:
		return c, err
	case p.private.Final.Kind == hostfile.Directory:
		return c, fmt.Errorf("%s is a directory, and not a key", p.private.Path)
	case k.Absent:
		for _, f := range []hostfile.File{p.private, p.public} {
			if f.Exists() {
				c.Differ(f.Path, "present", "absent", sh.Cmd("rm", "-f", f.At))
			}
		}
		return c, nil
	}
	kind, bits := p.key.describe()
	was, want := fmt.Sprintf("%s, %d bits", kind, bits), fmt.Sprintf("%s, %d bits", k.Type, k.Bits)
	switch {
	case p.word == "nokeygen":
		return c, errors.New("the host has no ssh-keygen: install the OpenSSH client")
	case p.word == "absent":
		c, err = k.generate(p, "absent", want), nil
		if p.private.Final.Orphan {
			err = &file.MissingError{Directory: path.Dir(p.private.Final.At)}
		}
	case k.Regenerate == "always":
		c = hostfile.Unverified(k.generate(p, cmp.Or(p.key.fingerprint(), p.word), want), k.Probe())
	case p.key == "" && k.Regenerate == "full_idempotence":
		c = k.generate(p, p.word, want)
	case p.key == "":
		err = errors.New("the key is broken or has another passphrase; to replace it, set regenerate to full_idempotence")
	case was == want || k.Regenerate == "never":
		c = k.repair(p)
	case k.Regenerate == "fail":
		err = fmt.Errorf("the key has the wrong type or size (%s); to replace it, set regenerate to partial_idempotence", was)
	default:
		c = k.generate(p, was, want)
	}
	return c, cmp.Or(err, k.Attributes.Unknown(p.private))
}

// give sets the mode and owner of at, which replaces a file. Those that are not given stay as
// they were.
func (k keypair) give(at string, f hostfile.File, mode uint32) sh.Script {
	a := fileattr.Attributes{Owner: k.Attributes.Owner, Group: k.Attributes.Group}
	mode &^= f.Umask
	if old := f.Final; old.Exists() {
		mode = a.Resolved(f).OnceOwned(old)
		a.Owner, a.Group = cmp.Or(a.Owner, strconv.Itoa(old.UID)), cmp.Or(a.Group, strconv.Itoa(old.GID))
	}
	a.Mode = fileattr.Exactly(k.Attributes.Mode.Under(f.Umask).Apply(mode, false))
	return a.Give(at, hostfile.Regular)
}

func (k keypair) generate(p pair, was, want string) (c tasks.Change) {
	g := keyfile.Generator{
		Type: k.Type, Bits: k.Bits, Comment: sh.Word(k.Comment), Passphrase: k.Passphrase,
		Prepare: sh.Lines(k.give("./key", p.private, 0o600), k.give("./key.pub", p.public, 0o644)),
	}
	c.Differ("key", was, want, sh.Lines(
		sh.Subshell("owner= key="+sh.Word(p.private.Final.At)+" public="+sh.Word(p.public.Final.At)+"\n"+g.Script()),
		k.Attributes.Label(p.private.Final.At), k.Attributes.Label(p.public.Final.At),
	))
	return c
}

// repair keeps the private key.
func (k keypair) repair(p pair) tasks.Change {
	c, _ := k.Attributes.Plan(p.private)
	if p.listed == p.key && (!k.SetComment || p.comment == strings.TrimSpace(k.Comment)) {
		public, _ := k.Attributes.Plan(p.public)
		for _, s := range public.Steps {
			s.Field += " of the public key"
			c.Add(s)
		}
		return c
	}
	text := strings.TrimSpace(string(p.key)+" "+k.Comment) + "\n"
	write := textfile.Replace(p.public.Final.At, text, "")
	c.Differ("public key", cmp.Or(p.public.Text, "absent"), text, sh.Lines(write, k.give(p.public.Final.At, p.public, 0o644), k.Attributes.Label(p.public.Final.At)))
	return c
}

// Sample simulates a host without the key.
func (k keypair) Sample() (before, after string) {
	private, public := hostfile.Path{Name: k.Path}, hostfile.Path{Name: k.Path + ".pub"}
	before = "absent\n" + hostfile.Sample(private, 0, "", "") + hostfile.Sample(public, 0, "", "")
	if k.Absent {
		return before, before
	}
	kind := map[string]string{"rsa": "ssh-rsa", "dsa": "ssh-dss", "ed25519": "ssh-ed25519", "ecdsa": fmt.Sprint("ecdsa-sha2-nistp", k.Bits)}[k.Type]
	key := kind + " " + base64.StdEncoding.EncodeToString(ssh.Marshal(struct {
		Kind string
		E, N *big.Int
	}{kind, big.NewInt(3), new(big.Int).Lsh(big.NewInt(1), uint(max(k.Bits, 1)-1))}))
	return before, key + "\n" + k.Attributes.Sample(private, hostfile.Regular) + k.Attributes.Sample(public, hostfile.Regular) + "text\n" + key + " " + k.Comment + "\n"
}
