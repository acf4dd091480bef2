package files

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// embedded is the size in bytes up to which a local file is part of a script, and not uploaded.
const embedded = 1 << 20

// body is the content that a file should have.
type body struct {
	Text    string `hrun:"verbatim"`
	HasText bool
	Local   string // a large file on the control node that holds it
	Remote  string // a file on the host that holds it

	Size              int64
	SHA256, SHA1, MD5 string // results report the last two

	Hidden bool // diffs show its digest
	Secret bool // diffs show nothing, and it is masked
}

func bodyOf(text string) body {
	b, _ := digest(strings.NewReader(text)) // reading a string cannot fail
	b.Text, b.HasText = text, true
	return b
}

// editedBody is like bodyOf, without the slow sums that only the result of a copy has.
func editedBody(text string) body {
	return body{Text: text, HasText: true, Size: int64(len(text)), SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(text)))}
}

func digest(r io.Reader) (body, error) {
	strong, checksum, old := sha256.New(), sha1.New(), md5.New()
	n, err := io.Copy(io.MultiWriter(strong, checksum, old), r)
	return body{Size: n, SHA256: fmt.Sprintf("%x", strong.Sum(nil)), SHA1: fmt.Sprintf("%x", checksum.Sum(nil)), MD5: fmt.Sprintf("%x", old.Sum(nil))}, err
}

// localBody reads a file of the control node.
func localBody(c *module.Call, name string, decrypt bool) (body, error) {
	return readBody(c.ControlNode, c, name, decrypt)
}

func readBody(from controlnode.Reader, host module.Host, name string, decrypt bool) (body, error) {
	info, err := from.Stat(name)
	if err != nil {
		return body{}, err
	}
	if !info.Mode().IsRegular() {
		return body{}, fmt.Errorf("%s is not a regular file", name)
	}
	f, err := from.Open(name)
	if err != nil {
		return body{}, err
	}
	defer func() { _ = f.Close() }()
	const header = "$ANSIBLE_VAULT"
	start := make([]byte, len(header))
	n, _ := f.ReadAt(start, 0) // an error shows again below
	switch {
	case decrypt && string(start[:n]) == header:
		content, decrypted, err := host.Read(name)
		b := bodyOf(string(content))
		b.Secret = decrypted
		return b, err
	case info.Size() <= embedded:
		content, err := io.ReadAll(f)
		return bodyOf(string(content)), err
	}
	b, err := digest(f)
	if err == nil {
		b.Local, err = filepath.Abs(name)
	}
	return b, err
}

// remoteBody returns the body of a file on the host.
func remoteBody(f hostfile.File) body {
	return body{
		Remote: f.Final.At, Size: f.Final.Size, Text: f.Text, HasText: f.HasText,
		SHA256: f.Sums["sha256"], SHA1: f.Sums["sha1"], MD5: f.Sums["md5"],
	}
}

// inline reports whether the body is part of the script that writes it.
func (b body) inline() bool { return b.Local == "" && b.Remote == "" }

// upload returns the file that a step must upload for [body.fill], or nil.
func (b body) upload() *tasks.Upload {
	if b.Local == "" {
		return nil
	}
	return &tasks.Upload{Path: b.Local, Size: b.Size, SHA256: b.SHA256}
}

// fill returns the [atomicwrite.File.Fill].
func (b body) fill() sh.Script {
	switch {
	case b.Local != "":
		return atomicwrite.Uploaded
	case b.Remote != "":
		return "cat " + sh.Word(b.Remote) + ` >"./$n"`
	}
	return atomicwrite.Text(b.Text)
}

// cloning returns the script that gives "./$n" the times, ACL and extended attributes of the remote
// file. As in Ansible, a file that is new gets no capabilities, which chown(2) clears.
func (b body) cloning(isNew bool) sh.Script {
	from := sh.Word(b.Remote)
	return sh.Lines(
		`{ cp --attributes-only --preserve=mode,timestamps,xattr `+from+` "./$n" 2>/dev/null || touch -r `+from+` "./$n"; }`,
		module.If(isNew, `chown "$(id -u)" "./$n"`),
	)
}

func (b body) printable() bool {
	return b.HasText && !b.Hidden && len(b.Text) <= hostfile.Shown && utf8.ValidString(b.Text) && !strings.Contains(b.Text, "\x00")
}

func (b body) summary() string { return fmt.Sprintf("%d bytes, sha256 %s", b.Size, b.SHA256) }

// diff returns how a step shows the replacement of a file's content.
func (b body) diff(f hostfile.File) (was, want string) {
	old := remoteBody(f)
	if f.HasText {
		old = bodyOf(f.Text)
	}
	want = b.summary()
	if b.printable() {
		want = b.Text
	}
	if b.Secret {
		want = sh.Masked
	}
	switch {
	case f.Final.Kind != hostfile.Regular:
		return describe(f.Final.Kind, f.Target), want
	case b.Secret:
		return "(another secret)", want
	case old.SHA256 == "":
		return "(unreadable)", want
	case b.printable() && old.printable():
		return old.Text, want
	case !b.Hidden && b.HasText && old.HasText && utf8.ValidString(old.Text+b.Text) && !strings.Contains(old.Text+b.Text, "\x00"):
		return excerpts(old.Text, b.Text)
	}
	return old.summary(), b.summary()
}

// excerpts shortens large texts, such as php.ini, to the part that differs and a few lines
// around it.
func excerpts(old, text string) (was, want string) {
	const context = 3
	a, b := strings.SplitAfter(old, "\n"), strings.SplitAfter(text, "\n")
	var head, tail int
	for head < min(len(a), len(b)) && a[head] == b[head] {
		head++
	}
	for tail < min(len(a), len(b))-head && a[len(a)-1-tail] == b[len(b)-1-tail] {
		tail++
	}
	head, tail = max(head-context, 0), max(tail-context, 0)
	from := fmt.Sprintf("(from line %d)\n", head+1)
	was, want = from+strings.Join(a[head:len(a)-tail], ""), from+strings.Join(b[head:len(b)-tail], "")
	if max(len(was), len(want)) > hostfile.Shown {
		return bodyOf(old).summary(), bodyOf(text).summary()
	}
	return was, want
}

// describe names a file for a diff.
func describe(kind hostfile.Kind, target string) string {
	if kind == hostfile.Link {
		return "link to " + target
	}
	return string(kind)
}
