package vars

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/checkout"
	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// The limits of the files that are read into memory, in bytes.
const (
	maxFile     = 1 << 30
	MaxTemplate = 64 << 20 // as for its result
)

// ControlNode returns what the view's task reads the control node through. A plan does not pin what
// is read for a login.
func (v *View) ControlNode() controlnode.Reader {
	if v.login {
		return controlnode.Reader{}
	}
	r := v.run.options.ControlNode
	r.By.Host, r.By.Stage, r.By.Ahead = v.root.host.Name, v.root.scope.Stage, v.ahead
	return r
}

// admitVariable must precede reading a variable of the view's host.
func (v *View) admitVariable(name string) error {
	if err := v.run.roster.Fault(v.host); err != nil {
		return err
	}
	r := v.ControlNode()
	if fact, ok := strings.CutPrefix(name, factPrefix); ok {
		r.Log.NoteFact(fact)
	}
	if !r.IsGuarded() {
		return nil
	}
	if err := r.AdmitAnswer(name, v.host.Name, v.run.Plugins().Answer(v.host, name)); err != nil {
		return err
	}
	return r.AdmitVariable(name, v.host.Name == "" || v.run.options.Selected(v.host.Name))
}

// Read returns a file of the control node, and whether it was encrypted with ansible-vault.
func (v *View) Read(path string) (content []byte, decrypted bool, err error) {
	return v.readFile(v.ControlNode(), path, maxFile)
}

// Inspect is like [View.Read], for a file whose content does not reach a task.
func (r *Run) Inspect(path string) (content []byte, decrypted bool, err error) {
	return r.read(controlnode.Reader{}, path, maxFile)
}

func (v *View) readTemplate(path string) (content []byte, decrypted bool, err error) {
	if err := v.ControlNode().AdmitText(path, true); err != nil {
		return nil, false, err
	}
	return v.readFile(v.ControlNode(), path, MaxTemplate)
}

// vaultPassword is why an encrypted value is unknown; see [Scope.NoVault].
const vaultPassword = "the vault password"

func (v *View) readFile(from controlnode.Reader, path string, limit int) (content []byte, decrypted bool, err error) {
	if !v.root.scope.NoVault || v.run.resolver.Confined {
		return v.run.read(from, path, limit)
	}
	content, err = from.ReadFile(v.run.options.Context, path, limit)
	if bytes.HasPrefix(content, []byte(value.VaultHeader)) {
		return nil, false, jinja.Unknown{Cause: vaultPassword}
	}
	return content, false, err
}

func (r *Run) read(from controlnode.Reader, path string, limit int) (content []byte, decrypted bool, err error) {
	if r.resolver.Confined {
		return nil, false, fmt.Errorf("%s: %w", path, source.ErrConfined)
	}
	content, err = from.ReadFile(r.options.Context, path, limit)
	if err != nil || !bytes.HasPrefix(content, []byte(value.VaultHeader)) {
		return content, false, err
	}
	text, err := r.resolver.Decrypt(string(content))
	if err != nil {
		return nil, false, fmt.Errorf("%s: %w", path, err)
	}
	return []byte(text), true, nil
}

// document is a parsed file, and the file as it was then.
type document struct {
	root  value.Node
	stamp filestamp.Stamp
}

// ReadYAML returns a YAML or JSON file. It is parsed again only if it has changed, as when a
// task has written it. The values of an encrypted file are concealed.
func (v *View) ReadYAML(path string) (value.Node, error) {
	if err := v.ControlNode().AdmitText(path, false); err != nil {
		return value.Node{}, err
	}
	return v.run.InspectYAML(path)
}

// InspectYAML is like [View.ReadYAML], for a file that does not reach a task, or that the caller admits.
func (r *Run) InspectYAML(path string) (value.Node, error) {
	if d, ok := r.files.get(path); ok && d.stamp.Current() {
		return d.root, nil
	}
	stamp := filestamp.Take(path)
	content, decrypted, err := r.Inspect(path)
	if err != nil {
		return value.Node{}, err
	}
	var refused error
	duplicate := func(text string) {
		if !r.config.Playbook.UniqueKeys {
			r.warn(warning.DuplicateKey.Label(text))
		} else if refused == nil {
			found, _, _ := strings.Cut(text, "; its last")
			refused = errors.New(found + ", and duplicate_dict_key is error")
		}
	}
	root, err := value.ParseLenientYAML(input.Text(content), value.Place{File: path, Base: filepath.Dir(path), Sealed: decrypted}, duplicate)
	if err = cmp.Or(err, refused); err != nil {
		return value.Node{}, err
	}
	for _, e := range root.Pairs {
		r.secrets.addSealed(e.Key, e.Value)
	}
	r.files.set(path, document{root, stamp})
	return root, nil
}

// Find returns the absolute path of a file or a directory on the control node. It looks in each
// directory of the scope: first in its subdirectory of that kind, such as "files". If there is
// none, the error wraps [fs.ErrNotExist].
func (v *View) Find(kind, name string) (string, error) {
	if s := v.run.analysis; s != nil && s.watched != nil {
		s.watched.searches = true
	}
	if v.run.resolver.Confined {
		return "", fmt.Errorf("%s: %w", name, source.ErrConfined)
	}
	name, err := value.Place{}.Resolve(name)
	if err != nil {
		return "", err
	}
	var tried []string
	if filepath.IsAbs(name) {
		tried = []string{name}
	} else if name != "" {
		for _, dir := range v.search() {
			if first, _, _ := strings.Cut(name, "/"); first != kind {
				tried = append(tried, filepath.Join(dir, kind, name))
			}
			tried = append(tried, filepath.Join(dir, name))
		}
	}
	for _, path := range tried {
		if sought := v.root.scope.Sought; sought != nil {
			sought(paths.Abs(path))
		}
		if err := v.Unaltered(effect.Tree, path); err != nil && path != "/" { // lookups ask for that to learn if they may read
			return "", err
		}
		if err := v.verify(path, (*checkout.Verifier).File); err != nil {
			return "", err
		}
		if _, err := v.finder().Stat(path); err == nil {
			if path, err = filepath.Abs(path); err == nil {
				v.noteFile(path)
			}
			return path, err
		} else if errors.Is(err, fs.ErrPermission) || controlnode.IsRefusal(err) {
			return "", err
		}
	}
	return "", notFound{name, slices.Compact(tried)}
}

// finder returns the reader for [View.Find].
func (v *View) finder() controlnode.Reader {
	r := v.ControlNode()
	r.By.Lookup = v.seeking
	return r
}

// FindTree is like [View.Find], for a caller that reads all of a directory.
func (v *View) FindTree(kind, name string) (string, error) {
	path, err := v.Find(kind, name)
	if err != nil {
		return "", err
	}
	return path, v.Verify(path, "")
}

// Verify fails on a worker whose files in a directory are not the client's. The pattern selects
// some of them; an empty one stands for the whole tree.
func (v *View) Verify(dir, pattern string) error {
	return v.verify(dir, func(c *checkout.Verifier, dir string) error { return c.Below(dir, pattern) })
}

func (v *View) verify(path string, compare func(*checkout.Verifier, string) error) error {
	if v.run.options.Verifier == nil || v.login { // each worker has its own credentials
		return nil
	}
	c, err := v.run.options.Verifier()
	if c == nil {
		return err
	}
	return compare(c, paths.Abs(path))
}

// Unaltered returns a [jinja.Unknown] if a planned change alters a path or a tree of the control node.
func (v *View) Unaltered(kind effect.Kind, path string) error {
	altered := v.root.scope.Altered
	if altered == nil {
		return nil
	}
	path, _ = filepath.Abs(path) // without a working directory, reading it fails too
	if cause := altered(effect.Resource{Kind: kind, Name: path}); cause != "" {
		return jinja.Unknown{Cause: cause}
	}
	return nil
}

func (v *View) search() []string {
	if len(v.scope.Search) == 0 {
		return []string{"."}
	}
	return v.scope.Search
}

// notFound is the error for a file that is in none of the places where it may be.
type notFound struct {
	name  string
	tried []string
}

func (e notFound) Error() string {
	if len(e.tried) < 2 {
		return fmt.Sprintf("could not find %q on the control node", e.name)
	}
	return fmt.Sprintf("could not find %q on the control node; tried %s", e.name, strings.Join(e.tried, ", "))
}

func (notFound) Unwrap() error { return fs.ErrNotExist }
