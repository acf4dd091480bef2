package vars

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/fileowner"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// This file serves Go recipes, which evaluate templates while their play is built.

// ViewOf is like [Run.View], for a host that need not be in the inventory.
func (r *Run) ViewOf(h *inventory.Host, st State, sc Scope) *View {
	v := r.View("", st, sc)
	v.host = h
	return v
}

// Open reads a value source, and returns other nodes unchanged.
func (r *Run) Open(n value.Node) (value.Node, error) { return r.roster.Resolver().Open(n) }

// Declaration returns a variable as it is written, or else its final value, and whether it is set.
func (v *View) Declaration(name string) (value.Node, bool, error) {
	_, local := v.scope.Locals.Lookup(name)
	magic, err := v.magic(name)
	if err != nil {
		return value.Node{}, false, err
	}
	d, declared := v.declared(name)
	merges := d.weaker != nil && (d.node.Typed().Kind == value.Mapping || isTemplate(d.node))
	switch {
	case local || !isMissing(magic) || !declared || d.isFinal || merges:
	case d.listed && d.node.Place.File == "": // a program's strings may be untrusted
		return verbatim(d.node), true, nil
	default:
		return d.node, true, nil
	}
	got, err := v.variable(name)
	if err != nil || isMissing(got) {
		return value.Node{}, false, err
	}
	got, err = v.finish(got, finishing{})
	return v.run.marked(Written(got)), true, err
}

// mapScalars returns a copy of a node with its scalars replaced.
func mapScalars(n value.Node, replace func(value.Node) value.Node) value.Node {
	if n.Kind < value.List {
		return replace(n)
	}
	n.Items, n.Pairs = slices.Clone(n.Items), slices.Clone(n.Pairs)
	for i, item := range n.Items {
		n.Items[i] = mapScalars(item, replace)
	}
	for i, e := range n.Pairs {
		n.Pairs[i].Value = mapScalars(e.Value, replace)
	}
	return n
}

func verbatim(n value.Node) value.Node {
	return mapScalars(n, func(n value.Node) value.Node {
		if isTemplate(n) {
			n.Kind = value.Verbatim
		}
		return n
	})
}

// marked marks the parts of a final value that hold a secret.
func (r *Run) marked(n value.Node) value.Node {
	return mapScalars(n, func(n value.Node) value.Node {
		n.Secret = n.Kind > value.Boolean && r.secrets.within(n.Text) != nil
		return n
	})
}

// Outranked returns the value that would outrank an assignment to a variable, if there is one: an
// extra variable, or the parameter of a role.
func (v *View) Outranked(name string) (value.Node, bool) {
	if n, ok := v.run.roster.Variable(v.host, name); ok && n.Place.Extra {
		return n, true
	}
	for _, params := range slices.Backward(v.scope.Params) {
		if n, ok := params.Get(name); ok {
			return n, true
		}
	}
	return value.Node{}, false
}

// IsSetting reports whether a variable configures a connection or a plugin, and so is never a fact.
func (r *Run) IsSetting(name string) bool { return r.isSetting(name) }

// Access says that a template in some file has read a variable.
type Access struct {
	Name, File string
	Missing    bool // nothing defines it
}

// Observe reports each variable that a template reads from now on, after those that its own value
// reads. It leaves out those in hostvars.
func (v *View) Observe(tell func(Access)) { v.task.observe = tell }

// Final returns a node of a variable with its templates evaluated, and without what they omit.
// Encrypted values and value sources are left for the caller to read. With an error, it returns
// the template that failed, and the error has neither its place nor the variable's name.
func (v *View) Final(name string, n value.Node) (value.Node, error) {
	return v.final(n, naming{name: name})
}

func (v *View) final(n value.Node, of naming) (value.Node, error) {
	n = n.Typed()
	if n.Kind < value.List && !isTemplate(n) {
		if n.Form == value.Sexagesimal {
			return Written(sexagesimal(n.Text)).At(n.Place), nil
		}
		return n, pending(n)
	} else if n.Kind < value.List {
		got, err := v.scalar(n, of)
		if err == nil {
			got, err = v.finish(got, finishing{})
		}
		if err != nil {
			text := strings.TrimPrefix(err.Error(), n.Place.Errorf("").Error())
			return n, secret.Reword(err, strings.TrimPrefix(text, of.name+of.key+": "))
		}
		return v.run.marked(Written(got)).At(n.Place), nil
	}
	items, pairs := n.Items, n.Pairs
	n.Items, n.Pairs = nil, nil
	for _, item := range items {
		item, err := v.final(item, of)
		if err != nil {
			return item, err
		} else if item.Form != value.Omitted {
			n.Items = append(n.Items, item)
		}
	}
	for _, e := range pairs {
		var err error
		e.Value, err = v.final(e.Value, naming{name: of.name, key: of.key + "." + e.Key})
		if err != nil {
			return e.Value, err
		} else if e.Value.Form != value.Omitted {
			n.Pairs = append(n.Pairs, e)
		}
	}
	if len(n.Pairs) != len(pairs) {
		n.Form = value.Computed // what is left is not a value source
	}
	return n, nil
}

// RenderFS is like [View.Render], for a template in a file system that stands for the role's
// directory. It and what it includes are looked for as in a role: in the directory "templates", at
// the top, and next to the template. What the file system lacks is looked for with [View.Find].
func (v *View) RenderFS(fsys fs.FS, src string) (string, error) {
	variables := templateVariables{outer: v, options: map[string]any{"src": src}}
	name, source, err := v.run.readFS(fsys, src, "templates", ".")
	if errors.Is(err, fs.ErrNotExist) {
		var missing error
		source, name, missing = v.loader("")(src)
		if !errors.Is(missing, fs.ErrNotExist) {
			variables.path, err = name, missing
		}
	} else if err == nil {
		variables.path, variables.fsys = name, fsys
		original := filepath.Join(v.search()[0], name)
		if info, err := variables.stat(); err == nil && info.ModTime().IsZero() && fileowner.Of(original) >= 0 {
			variables.path, variables.fsys = original, nil // embedding drops the time and the owner
		}
	}
	if err != nil {
		return "", err
	}
	t, err := v.run.parse(templateKey{source: source, syntax: jinja.Syntax{File: name, IsFile: true}})
	if err != nil {
		return "", err
	}
	inner, dir := v.fresh(), ""
	if variables.fsys == nil {
		dir = filepath.Dir(variables.path)
	}
	variables.inner = inner
	inner.scope.Magic = variables
	got, err := inner.execute(value.Place{File: name}, func(env jinja.Environment) (any, error) {
		env.Load = func(included string) (string, string, error) {
			file, source, err := v.run.readFS(fsys, included, "templates", ".", path.Dir(name))
			if errors.Is(err, fs.ErrNotExist) {
				return inner.loader(dir)(included)
			}
			return source, file, err
		}
		return env.Render(t)
	})
	text, _ := got.(string)
	return text, err
}

// readFS returns the first file of that name in some directories, decrypted.
func (r *Run) readFS(fsys fs.FS, name string, dirs ...string) (file, text string, err error) {
	for _, dir := range dirs {
		file = path.Join(dir, name)
		if !fs.ValidPath(file) || path.IsAbs(name) {
			continue
		}
		content, err := fs.ReadFile(fsys, file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		text = string(content)
		if err == nil && bytes.HasPrefix(content, []byte(value.VaultHeader)) {
			if text, err = r.resolver.Decrypt(text); err != nil {
				err = fmt.Errorf("%s: %w", file, err)
			}
			r.secrets.add(text)
		}
		return file, text, err
	}
	return "", "", fmt.Errorf("template %s: %w", name, fs.ErrNotExist)
}

// withFacts returns the state that has the host's facts, which is s unless they are gathered on demand.
func (v *View) withFacts(s State) (State, error) {
	if gather := v.root.scope.Gather; gather != nil {
		return gather(v.host)
	}
	return s, nil
}

// gatheredVariable returns a fact by the name of its variable, if facts are gathered on demand.
// Otherwise the variable is undefined, which is an error if Ansible might have it from elsewhere.
func (v *View) gatheredVariable(name string) (any, error) {
	if v.root.scope.Gather == nil {
		return jinja.Undefined{}, v.refuseUndefined(name)
	}
	if v.host.Name == "" || !strings.HasPrefix(name, factPrefix) || slices.Contains(v.run.settings, name) {
		return jinja.Undefined{}, nil
	}
	s, err := v.withFacts(v.state)
	if got, ok := v.run.injected(s, name); ok || err != nil {
		return got, err
	}
	return jinja.Undefined{}, nil
}

// Plain returns the value of a node whose text is never a template.
func (r *Run) Plain(n value.Node) (any, error) {
	v := r.View("", State{}, Scope{})
	got, err := v.lazy(n, naming{final: true})
	if err != nil {
		return nil, err
	}
	return v.finish(got, finishing{})
}
