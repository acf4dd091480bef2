package jinja

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/hrun-dev/hrun/internal/pycompat/pypath"
	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

func pathFilters() map[string]filterFunc {
	pair := func(a, b string) Tuple { return Tuple{a, b} }
	side := func(split func(string) (string, string), i int) filterFunc {
		return onText(func(p string) any { return pair(split(p))[i] })
	}
	return map[string]filterFunc{
		"dirname": side(pypath.Split, 0), "basename": side(pypath.Split, 1),
		"win_dirname": side(pypath.SplitWindows, 0), "win_basename": side(pypath.SplitWindows, 1),
		"win_splitdrive": onText(func(p string) any { return pair(pypath.SplitDrive(p)) }),
		"splitext":       onText(func(p string) any { return pair(pypath.SplitExt(p)) }),
		"normpath":       onText(pypath.Normalize),
		"commonpath":     func(v any, _ *call) any { return must(pypath.Common(mapped(sequenceOf(v), as[string]))) },
		"path_join":      pathJoin,
		"relpath": func(v any, c *call) any {
			return must(filepath.Rel(c.absolute(c.text("start", ".")), c.absolute(as[string](v))))
		},
		"realpath": func(v any, c *call) any {
			c.requirePath(as[string](v), false)
			return pypath.Real(c.absolute(as[string](v)))
		},
		"fileglob": func(v any, c *call) any {
			dir, _ := pypath.Split(as[string](v))
			c.requirePath(dir, true)
			if c.env.Glob != nil {
				return listOf(must(c.env.Glob("", as[string](v))))
			}
			return listOf(pypath.Files("", as[string](v)))
		},
		"expanduser": expandUser,
		"expandvars": expandVariables,
	}
}

func pathJoin(v any, _ *call) any {
	joined, ok := plain(v).(string)
	if !ok {
		if len(sequenceOf(v)) == 0 {
			panic(failf("the list is empty"))
		}
		for _, part := range sequenceOf(v) {
			joined = pypath.Join(joined, as[string](part))
		}
	}
	return joined
}

// getenv reads the control node's environment through the lookup, which may refuse, and
// knows what is secret.
func (c *call) getenv(name string) (value string, set bool) {
	switch {
	case c.env.Query != nil:
		found := must(c.env.Query("env", []any{name}, DictOf("default", false)))
		value, set = plain(pick(found, 0)).(string)
		return value, set
	case c.env.Lookup == nil:
		panic(failf("the control node cannot be read here"))
	}
	value, err := c.env.Lookup("env", name)
	if !errors.Is(err, fs.ErrNotExist) {
		check(err)
	}
	return value, err == nil
}

// requireControlNode fails where lookups may not read the control node.
func (c *call) requireControlNode() { c.getenv("=") } // no variable can have this name

// requirePath is like requireControlNode, and also fails if what is at the path is not known.
func (c *call) requirePath(path string, tree bool) {
	c.requireControlNode()
	if c.env.Unaltered != nil {
		check(c.env.Unaltered(path, tree))
	}
	if c.env.Admit != nil && !tree {
		check(c.env.Admit(path))
	}
}

func (c *call) absolute(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	c.requireControlNode()
	return pypath.Join(must(os.Getwd()), path)
}

func expandUser(v any, c *call) any {
	path := as[string](v)
	first, _, _ := strings.Cut(path, "/")
	name, ok := strings.CutPrefix(first, "~")
	if !ok {
		return path
	}
	home, set := c.getenv("HOME")
	if name != "" || !set {
		account, err := user.Current()
		if name != "" {
			account, err = user.Lookup(name)
		}
		if err != nil {
			return path
		}
		home = account.HomeDir
	}
	return cmp.Or(strings.TrimRight(home, "/")+path[len(first):], "/")
}

var shellVariable = lazyregexp.New(`\$(\w+|\{\w+\})`)

func expandVariables(v any, c *call) any {
	return shellVariable().ReplaceAllStringFunc(as[string](v), func(reference string) string {
		if value, set := c.getenv(strings.Trim(reference, "${}")); set {
			return value
		}
		return reference
	})
}

// fileTests look at the control node, as in Ansible.
func fileTests() map[string]testFunc {
	test := func(stat func(string) (fs.FileInfo, error), holds func(path string, info fs.FileInfo) bool) testFunc {
		return func(v any, c *call) bool {
			c.requirePath(as[string](v), false)
			info, err := stat(as[string](v))
			return err == nil && holds(str(v), info)
		}
	}
	always := func(string, fs.FileInfo) bool { return true }
	ofType := func(want fs.FileMode) func(string, fs.FileInfo) bool {
		return func(_ string, info fs.FileInfo) bool { return info.Mode().Type() == want }
	}
	return map[string]testFunc{
		"abs":    func(v any, _ *call) bool { return filepath.IsAbs(as[string](v)) },
		"exists": test(os.Stat, always), "link_exists": test(os.Lstat, always),
		"file": test(os.Stat, ofType(0)), "directory": test(os.Stat, ofType(fs.ModeDir)), "link": test(os.Lstat, ofType(fs.ModeSymlink)),
		"mount": test(os.Lstat, isMountPoint), "vaulted_file": test(os.Stat, isVaultedFile),
		"same_file": func(v any, c *call) bool {
			c.requirePath(as[string](v), false)
			other := as[string](c.required("f2"))
			c.requirePath(other, false)
			a, errA := os.Stat(as[string](v))
			b, errB := os.Stat(other)
			if errA != nil || errB != nil {
				panic(failf("one of the files cannot be found"))
			}
			return os.SameFile(a, b)
		},
	}
}

func isMountPoint(path string, info fs.FileInfo) bool {
	parent, err := os.Stat(path + "/..")
	return err == nil && info.IsDir() && (os.SameFile(info, parent) || info.Sys().(*syscall.Stat_t).Dev != parent.Sys().(*syscall.Stat_t).Dev)
}

func isVaultedFile(path string, info fs.FileInfo) bool {
	if !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(path)
	if err != nil {
		panic(failf("the file cannot be read"))
	}
	defer f.Close()
	return string(must(io.ReadAll(io.LimitReader(f, int64(len(ansiblevault.Header)))))) == ansiblevault.Header
}
