package vars

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// This file serves Go recipes, which evaluate templates while their play is built.

// ViewOf is like [Run.View], for a host that need not be in the inventory.
func (r *Run) ViewOf(h *inventory.Host, sc Scope) *View {
	v := r.View("", State{}, sc)
	v.host = h
	return v
}

// AboveDefaults returns a variable as it is written, or else a template that reads it. It is null
// if only a role's defaults may have it.
func (v *View) AboveDefaults(name string) value.Node {
	above := v.fresh()
	above.scope.Defaults = nil
	d, declared := above.declared(name)
	_, local := v.scope.Locals.Lookup(name)
	if !declared && !local && v.state.unknown == "" {
		return value.Node{}
	}
	if declared && !local && !d.isFinal && d.weaker == nil {
		return d.node
	}
	return value.Node{Place: value.Place{File: "the playbook"}, Kind: value.Text, Text: "{{ " + name + " }}"}
}

// Final returns a node of a variable with its templates evaluated. Encrypted values and value
// sources are left for the caller to read. With an error, it returns the template that failed.
func (v *View) Final(name string, n value.Node) (_ value.Node, err error) {
	if !n.HasTemplate() || n.Place.File == "" { // a program may have its strings from anyone
		return n, nil
	}
	if n = n.Typed(); n.Kind == value.Text {
		got, err := v.scalar(n, naming{name: name})
		if err == nil {
			got, err = v.finish(got, finishing{})
		}
		if err != nil {
			return n, err
		}
		return Written(got).At(n.Place), nil
	}
	n.Items, n.Pairs = slices.Clone(n.Items), slices.Clone(n.Pairs)
	for i, item := range n.Items {
		if n.Items[i], err = v.Final(name, item); err != nil {
			return n.Items[i], err
		}
	}
	for i, e := range n.Pairs {
		if n.Pairs[i].Value, err = v.Final(name, e.Value); err != nil {
			return n.Pairs[i].Value, err
		}
	}
	return n, nil
}

// RenderFS is like [View.Render], for a template in a file system. What it includes is looked for
// as in a role: in the directory "templates", at the top, and next to the template.
func (v *View) RenderFS(fsys fs.FS, name string) (string, error) {
	name, source, err := v.run.readFS(fsys, name, "templates", ".")
	if err != nil {
		return "", err
	}
	t, err := v.run.parse(templateKey{source: source, syntax: jinja.Syntax{File: name, IsFile: true}})
	if err != nil {
		return "", err
	}
	inner := v.fresh()
	inner.scope.Magic = templateVariables{outer: v, inner: inner, path: name, fsys: fsys}
	got, err := inner.execute(value.Place{File: name}, func(env jinja.Environment) (any, error) {
		env.Load = func(included string) (string, string, error) {
			file, source, err := v.run.readFS(fsys, included, "templates", ".", path.Dir(name))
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
		if file = path.Join(dir, name); !fs.ValidPath(file) {
			continue
		}
		content, err := fs.ReadFile(fsys, file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if text = string(content); err == nil && bytes.HasPrefix(content, []byte(value.VaultHeader)) {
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
func (v *View) gatheredVariable(name string) (any, error) {
	if v.root.scope.Gather == nil || v.host.Name == "" || !strings.HasPrefix(name, factPrefix) || slices.Contains(v.run.settings, name) {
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
