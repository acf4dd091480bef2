package lookup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/pycompat/pypath"
	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
)

// read returns a file in the task's search path.
func read(c Context, name string) (text string, decrypted bool, err error) {
	path, err := c.Find("files", name)
	if err != nil {
		return "", false, err
	}
	content, decrypted, err := c.Read(path)
	return string(content), decrypted, err
}

func unvault(c Context, name string, _ *options) ([]any, error) {
	text, decrypted, err := read(c, name)
	if decrypted {
		c.Conceal(strings.TrimSpace(text))
	}
	return []any{text}, err
}

func file(c Context, name string, o *options) ([]any, error) {
	found, err := unvault(c, name, o)
	text := found[0].(string)
	if o.flag("lstrip", false) {
		text = strings.TrimLeftFunc(text, unicode.IsSpace)
	}
	if o.flag("rstrip", true) {
		text = strings.TrimRightFunc(text, unicode.IsSpace)
	}
	return []any{text}, err
}

func template(c Context, name string, o *options) ([]any, error) {
	path, err := c.Find("templates", name)
	if err != nil {
		return nil, err
	}
	var vars *jinja.Dict
	if given := o.given["template_vars"]; given != nil {
		if vars, err = entries(given); err != nil {
			return nil, fmt.Errorf("template_vars: %w", err)
		}
	}
	delete(o.given, "template_vars")
	o.given["src"] = name
	_, decrypted, err := c.Read(path)
	if err != nil {
		return nil, err
	}
	v, err := c.Render(path, o.given, vars)
	if decrypted && err == nil {
		concealAll(c, v)
	}
	return []any{v}, err
}

// concealAll masks the texts and numbers in a final value.
func concealAll(c Context, v any) {
	if items, ok := jinja.List(v); ok {
		for _, item := range items {
			concealAll(c, item)
		}
		return
	}
	switch v := v.(type) {
	case nil, bool:
	case *jinja.Dict:
		for _, item := range v.All {
			concealAll(c, item)
		}
	default:
		text, _ := jinja.String(v)
		c.Conceal(strings.TrimSpace(text))
	}
}

// fileglob only expands wildcards in the last part of a pattern, as Ansible does.
func fileglob(c Context, pattern string, _ *options) ([]any, error) {
	dir, name := pypath.Split(pattern)
	dirs, err := globDirs(c, dir)
	for _, dir := range dirs {
		if err := c.Verify(dir, cmp.Or(name, ".")); err != nil {
			return nil, err
		}
		if found, err := c.ControlNode().Glob(dir, name); len(found) > 0 || err != nil {
			return listOf(found), err
		}
	}
	return nil, err
}

func globDirs(c Context, dir string) (dirs []string, err error) {
	if dir != "" {
		if dir, err = c.Find("files", dir); err == nil {
			return []string{dir}, nil
		}
		return nil, ignoreAbsent(err)
	}
	path, _, err := c.Var("ansible_search_path")
	bases, _ := jinja.List(path)
	for _, base := range append(slices.Clip(bases), c.Dir()) {
		dirs = append(dirs, filepath.Join(fmt.Sprint(base), "files"), fmt.Sprint(base))
	}
	return dirs, err
}

func ignoreAbsent(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// Subdir returns the subdirectory in which with_first_found looks for a module's files.
func Subdir(module string) string {
	for _, kind := range []string{"template", "var"} {
		if strings.Contains(module, kind) {
			return kind + "s"
		}
	}
	return "files"
}

func firstFound(c Context, terms []any, o *options) ([]any, error) {
	if len(terms) == 0 {
		terms = []any{o.given["files"]}
	}
	candidates, err := candidatesOf(terms, o)
	if err != nil {
		return nil, err
	}
	for _, name := range candidates {
		if path, err := c.Find(o.text("subdir", "files"), name); !errors.Is(err, fs.ErrNotExist) {
			return []any{path}, err
		}
	}
	if o.flag("skip", false) {
		return nil, nil
	}
	return nil, noneFound(candidates)
}

type noneFound []string

func (e noneFound) Error() string {
	return fmt.Sprintf("found none of the files %q; skip=true allows that", []string(e))
}

func (noneFound) Unwrap() error { return fs.ErrNotExist }

// candidatesOf returns the paths to try. A mapping among the terms changes the options.
func candidatesOf(terms []any, o *options) (all []string, err error) {
	for _, term := range flattened(terms) {
		if m, ok := term.(jinja.Mapping); ok {
			d, err := entries(m)
			if isUndefined(err) {
				continue
			} else if err != nil {
				return nil, err
			}
			maps.Copy(o.given, newOptions(d).given)
			term = o.given["files"]
		}
		files, err := names(term, ",;")
		if err != nil {
			return nil, err
		}
		dirs, err := names(o.given["paths"], ",:;")
		if err != nil {
			return nil, err
		}
		if len(dirs) == 0 {
			all = append(all, files...)
		}
		for _, dir := range dirs {
			for _, file := range files {
				all = append(all, pypath.Join(dir, file))
			}
		}
	}
	return all, nil
}

// names splits text or a list of texts. It skips what is undefined.
func names(v any, separators string) (all []string, err error) {
	for _, item := range flattened([]any{v}) {
		text, err := asText(item)
		if err != nil && item != nil && !isUndefined(err) {
			return nil, err
		}
		all = append(all, strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune(separators, c) })...)
	}
	return all, nil
}

// filetree lists directories. Of equal relative paths, that of the first term wins.
func filetree(c Context, terms []any, o *options) ([]any, error) {
	t := tree{from: c.ControlNode(), seen: map[string]bool{}}
	exclude, err := pyregexp.Compile(o.text("exclude", "(?!)"), 0)
	if err != nil {
		return nil, err
	}
	return eachText(func(c Context, term string, _ *options) ([]any, error) {
		root, err := c.Find("files", term)
		if err == nil {
			err = c.Verify(root, "")
		}
		if err != nil {
			return nil, ignoreAbsent(err)
		}
		t.root, t.exclude = root, exclude
		if strings.HasSuffix(term, "/") {
			t.root = pypath.Join(root, "")
		}
		return t.walk("")
	})(c, terms, o)
}

type tree struct {
	from    controlnode.Reader
	root    string
	exclude *pyregexp.Regexp
	seen    map[string]bool
}

// walk returns the subdirectories of a directory, then its files, then what is below.
func (t tree) walk(dir string) ([]any, error) {
	children, err := t.from.ReadDir(filepath.Join(t.root, dir))
	if err != nil {
		return nil, err
	}
	var dirs, files, below []any
	for _, child := range children {
		if excluded, err := t.exclude.Match(child.Name()); err != nil {
			return nil, err
		} else if excluded != nil {
			continue
		}
		path, into := filepath.Join(dir, child.Name()), &files
		if child.IsDir() {
			inner, err := t.walk(path)
			if err != nil {
				return nil, err
			}
			into, below = &dirs, append(below, inner...)
		}
		if !t.seen[path] && child.Type()&^(fs.ModeDir|fs.ModeSymlink) == 0 {
			d, err := t.describe(path, child.Type())
			if err != nil {
				return nil, err
			}
			*into, t.seen[path] = append(*into, d), true
		}
	}
	return slices.Concat(dirs, files, below), nil
}

func (t tree) describe(path string, kind fs.FileMode) (*jinja.Dict, error) {
	var stat unix.Stat_t
	full, pairs := filepath.Join(t.root, path), []any{"root", t.root, "path", path, "state"}
	if err := t.from.Admit(full, planinput.Mode); err != nil {
		return nil, err
	}
	if err := unix.Lstat(full, &stat); err != nil {
		return nil, &fs.PathError{Op: "lstat", Path: full, Err: err}
	}
	switch kind {
	case fs.ModeDir:
		pairs = append(pairs, "directory")
	case fs.ModeSymlink:
		target, err := t.from.Readlink(full)
		if err != nil {
			return nil, err
		}
		pairs = append(pairs, "link", "src", target)
	default:
		pairs = append(pairs, "file", "src", full)
	}
	var owner, group any = int64(stat.Uid), int64(stat.Gid)
	if u, err := user.LookupId(fmt.Sprint(stat.Uid)); err == nil {
		owner = u.Username
	}
	if g, err := user.LookupGroupId(fmt.Sprint(stat.Gid)); err == nil {
		group = g.Name
	}
	return jinja.DictOf(append(pairs, "uid", int64(stat.Uid), "gid", int64(stat.Gid), "owner", owner, "group", group,
		"mode", fmt.Sprintf("0%03o", stat.Mode&0o7777), "size", stat.Size,
		"mtime", float64(stat.Mtim.Nano())/1e9, "ctime", float64(stat.Ctim.Nano())/1e9)...), nil
}
