package ship

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/hosttask/filetree"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// contents are the files of a release.
type contents struct {
	entries map[string]entry // by relative path
	digest  string
}

// entry is a file, a directory or a link.
type entry struct {
	mode   fs.FileMode
	source file.Source
	target string
}

// contentsFor reads the local files once for all hosts of an architecture.
func (s Service) contentsFor(ctx context.Context, machine string) (contents, error) {
	key := fmt.Sprintf("%q", []any{s.Name, s.Package, s.BuildFlags, s.Binary, s.Directory, machine})
	read := program.PerBuild(ctx, key, func() func() (contents, error) {
		return sync.OnceValues(func() (contents, error) { return s.readLocal(ctx, machine) })
	})
	c, err := read()
	if err != nil {
		return c, err
	}
	c.entries = maps.Clone(c.entries)
	for _, name := range slices.Sorted(maps.Keys(s.Files)) {
		err := c.add(name, entry{mode: 0o644, source: file.Source{Text: s.Files[name]}})
		if err != nil {
			return c, err
		}
	}
	return c, c.checkProgram(path.Clean(s.Command[0]))
}

func (s Service) readLocal(ctx context.Context, machine string) (contents, error) {
	c := contents{entries: map[string]entry{}}
	if s.Directory != "" {
		err := c.addDirectory(s.Directory)
		if err != nil {
			return c, fmt.Errorf("reading %s: %w", s.Directory, err)
		}
		err = c.checkLinks()
		if err != nil {
			return c, fmt.Errorf("in %s, %w", s.Directory, err)
		}
	}
	if s.Package == "" && s.Binary == "" {
		return c, nil
	}
	binary, err := s.binaryFor(ctx, machine)
	if err != nil {
		return c, err
	}
	err = c.add(s.Name, entry{mode: 0o755, source: binary})
	return c, err
}

func (c *contents) add(name string, e entry) error {
	if _, has := c.entries[name]; has {
		return fmt.Errorf("the release has two files called %s", name)
	}
	c.entries[name] = e
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %s %d %s %s %s", c.digest, stable.Quote(name), e.mode, stable.Quote(e.target), stable.Quote(e.source.File.SHA256), e.source.Text))
	c.digest = fmt.Sprintf("%x", sum)
	return nil
}

func (c *contents) addDirectory(dir string) error {
	_, err := os.Stat(dir) // the walk's error would lack the path, by which a run finds the stage that makes it
	if err != nil {
		return err
	}
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if strings.HasSuffix("/"+name, "/"+secrets.Beside(".")) {
			return fmt.Errorf("%s holds the secrets of hrun, which must not be shipped; put the service's files in a directory of their own", name)
		}
		e, err := readEntry(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		return c.add(name, e)
	})
}

// readEntry keeps only whether a file is executable, since the rest of its mode depends on the local umask.
func readEntry(name string) (e entry, err error) {
	info, err := os.Lstat(name)
	if err != nil {
		return e, err
	}
	e.mode = info.Mode().Type()
	switch e.mode {
	case fs.ModeDir:
	case fs.ModeSymlink:
		e.target, err = os.Readlink(name)
	case 0:
		e.mode = 0o644
		if info.Mode()&0o100 != 0 {
			e.mode = 0o755
		}
		e.source, err = file.Local(name)
	default:
		err = fmt.Errorf("%s is not a file, directory or link", name)
	}
	return e, err
}

func (c contents) checkProgram(name string) error {
	if path.IsAbs(name) || c.entries[name].mode == 0o755 {
		return nil
	}
	for p := name; p != "."; p = path.Dir(p) {
		if c.entries[p].mode == fs.ModeSymlink { // only the host can tell where it leads
			return nil
		}
	}
	return fmt.Errorf("the release has no executable file %s; start Command with one, or with an absolute path", name)
}

// tasks returns a tree, and an upload for each file that is too large for it.
func (c contents) tasks(dir string) []tasks.Task {
	tree := file.Tree{Path: dir, Mode: 0o755, Owner: root, Entries: []file.Entry{}} // nil would look like an empty local directory
	var uploads []tasks.Task
	for _, name := range slices.Sorted(maps.Keys(c.entries)) {
		e := c.entries[name]
		if e.source.File.Path == "" {
			tree.Entries = append(tree.Entries, file.Entry{Name: name, Mode: e.mode, Body: e.source.Text, Target: e.target})
			continue
		}
		task := file.Upload{Path: dir + "/" + name, Source: e.source, Mode: e.mode, Owner: root}
		uploads = append(uploads, upload{fileTask: task, Digest: e.source.File.SHA256})
	}
	if len(tree.Entries) > hostrecord.MaxTreePaths {
		// An undo would remove them one by one before it restarts the service.
		tree = filetree.Disposable(tree)
	}
	return append([]tasks.Task{tree}, uploads...)
}

// upload is a [file.Upload] that a saved plan knows only by its content. The plan may be applied by
// another user, whose compiled programs are in another directory.
type upload struct {
	fileTask
	Digest string `definition:"instead"`
}

type fileTask interface {
	tasks.Task
	tasks.Sampler
	tasks.Declarer
	Validate() error
}
