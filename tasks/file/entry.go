package file

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"
)

// Entry is a file, directory or link of a [Tree].
type Entry struct {
	Name string `hrun:"verbatim"` // slash-separated path relative to the tree, without "." or ".."

	// Mode includes fs.ModeDir for a directory, fs.ModeSymlink for a link, and
	// neither for a file. Zero permissions mean 0755 for a directory and 0644
	// for a file; links have none.
	Mode fs.FileMode

	Body   string `hrun:"verbatim"` // file content, at most 1 MiB
	Target string `hrun:"verbatim"` // link target

	listedIn `definition:"-" digest:"-"`
}

// Entries returns the contents of a file system, such as an [embed.FS], an
// [io/fs.Sub] of one, or an [os.DirFS]. Files that their owner can execute get
// mode 0755. Other permission bits are ignored, because they depend on the
// local user and umask. It returns an error for files over 1 MiB, and for
// anything that is not a file, directory or link.
//
// Call it while the play is built, so that an earlier stage can make the files. With
// entries from before the run, a [Tree] fails if the run has changed their files.
func Entries(fsys fs.FS) ([]Entry, error) {
	var entries []Entry
	err := fs.WalkDir(fsys, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		e, err := readEntry(fsys, name, d)
		if err == nil {
			entries = append(entries, e)
		}
		return err
	})
	noteTree(entries, fsys)
	return slices.Clip(entries), withRoot(err, fsys) // a recipe may append to it for each host
}

func readEntry(fsys fs.FS, name string, d fs.DirEntry) (Entry, error) {
	e := Entry{Name: name, Mode: d.Type()}
	info, err := d.Info()
	if err != nil {
		return e, err
	}
	switch e.Mode {
	case 0:
		if info.Size() > inline {
			return e, e.tooLarge(info.Size())
		}
		if info.Mode()&0o100 != 0 {
			e.Mode = 0o755
		}
		body, err := fs.ReadFile(fsys, name)
		e.Body = string(body)
		return e, err
	case fs.ModeSymlink:
		e.Target, err = fs.ReadLink(fsys, name)
		return e, err
	case fs.ModeDir:
		return e, nil
	}
	return e, fmt.Errorf("%s is not a file, directory or link", name)
}

// withRoot completes the path of an error, since a file system leaves out its own directory.
func withRoot(err error, fsys fs.FS) error {
	e, ok := err.(*fs.PathError)
	switch {
	case !ok:
		return err
	case reflect.TypeOf(fsys) == reflect.TypeOf(os.DirFS("")):
		return &fs.PathError{Op: e.Op, Path: path.Join(fmt.Sprint(fsys), e.Path), Err: e.Err}
	case e.Path == ".":
		return fmt.Errorf("cannot read the directory that holds the entries: %w", err)
	}
	return err
}

func (e Entry) tooLarge(size int64) error {
	return fmt.Errorf("%s is %d bytes, over the 1 MiB limit for an entry: copy it with file.Local and file.Upload instead", e.Name, size)
}

// check validates the entry.
func (e Entry) check() error {
	kind, mode := e.Mode.Type(), e.Mode&^fs.ModeType
	switch {
	case !utf8.ValidString(e.Name) || strings.ContainsAny(e.Name, "\x00\n"):
		return fmt.Errorf("entry name %q must be UTF-8, without a newline or a NUL", e.Name)
	case !fs.ValidPath(e.Name) || e.Name == ".":
		return fmt.Errorf("entry name %q is not a clean relative path", e.Name)
	case len(e.Body) > inline:
		return e.tooLarge(int64(len(e.Body)))
	case kind != 0 && e.Body != "", kind != fs.ModeSymlink && e.Target != "":
		return fmt.Errorf("%s is a %s; only a file can have a Body, and only a link a Target", e.Name, e.kind())
	case kind == fs.ModeSymlink:
		return Link{Path: "/" + e.Name, Target: e.Target}.Validate()
	case kind == fs.ModeDir || kind == 0:
		return checkMode(mode)
	}
	return fmt.Errorf("%s is not a file, directory or link: %v", e.Name, e.Mode)
}

func (e Entry) kind() string {
	switch e.Mode.Type() {
	case fs.ModeDir:
		return "directory"
	case fs.ModeSymlink:
		return "link"
	}
	return "file"
}

// permissions returns the mode without the type, or its default.
func (e Entry) permissions() fs.FileMode {
	if e.Mode.IsDir() {
		return cmp.Or(e.Mode&^fs.ModeType, 0o755)
	}
	return cmp.Or(e.Mode&^fs.ModeType, 0o644)
}

// complete validates the entries, adds missing parent directories, and sorts
// parents before their contents.
func complete(entries []Entry) ([]Entry, error) {
	var errs []error
	kinds := map[string]string{}
	all := slices.Clone(entries)
	for _, e := range entries {
		if kinds[e.Name] != "" {
			errs = append(errs, fmt.Errorf("%s is listed twice", e.Name))
		}
		kinds[e.Name] = e.kind()
		errs = append(errs, e.check())
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	for _, e := range entries {
		for dir := path.Dir(e.Name); dir != "."; dir = path.Dir(dir) {
			switch kinds[dir] {
			case "directory":
				continue
			case "":
				kinds[dir] = "directory"
				all = append(all, Entry{Name: dir, Mode: fs.ModeDir})
			default:
				return nil, fmt.Errorf("%s is inside %s, which is a %s", e.Name, dir, kinds[dir])
			}
		}
	}
	slices.SortFunc(all, func(a, b Entry) int { return cmp.Compare(a.Name, b.Name) })
	return all, nil
}
