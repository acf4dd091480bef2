package file

import (
	"fmt"
	"io/fs"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/localfile"
	"github.com/hrun-dev/hrun/tasks"
)

// Where [Local] and [Entries] have read a value. Comparisons ignore these.
type (
	readFrom = localfile.Hook[localfile.Read]
	listedIn = localfile.Hook[localfile.Tree]
)

// noteTree tells the entries where they are from, if that is a local directory.
func noteTree(entries []Entry, fsys fs.FS) {
	dir := localfile.DirOf(fsys)
	if dir == "" {
		return
	}
	tree := &localfile.Tree{Path: dir, ReadAt: time.Now(), Entries: localfile.Listing{}}
	tree.List = func() localfile.Listing { return listAgain(fsys) }
	for i, e := range entries {
		tree.Entries[e.Name] = e.listed()
		entries[i].listedIn = localfile.NewHook(tree)
	}
}

// listAgain implements [localfile.Tree.List].
func listAgain(fsys fs.FS) localfile.Listing {
	all := localfile.Listing{}
	_ = fs.WalkDir(fsys, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || name == "." { // a directory that cannot be read is empty
			return nil
		}
		e, err := readEntry(fsys, name, d)
		if err != nil {
			e.Mode = fs.ModeIrregular
		}
		all[name] = e.listed()
		return nil
	})
	return all
}

func (e Entry) listed() localfile.Entry {
	return localfile.Entry{Mode: e.Mode, Body: e.Body, Target: e.Target}
}

// Equal is the same as ==. It lets go-cmp compare sources without options.
func (s Source) Equal(other Source) bool { return s == other }

// Equal is the same as ==. It lets go-cmp compare entries without options.
func (e Entry) Equal(other Entry) bool { return e == other }

// Format implements [fmt.Formatter]. It prints a struct of the exported fields.
func (s Source) Format(f fmt.State, verb rune) {
	type Source struct { // %#v prints this name
		Text string
		File tasks.Upload
	}
	_, _ = fmt.Fprintf(f, fmt.FormatString(f, verb), Source{s.Text, s.File}) // f is a buffer
}

// Format implements [fmt.Formatter]. It prints a struct of the exported fields.
func (e Entry) Format(f fmt.State, verb rune) {
	type Entry struct { // %#v prints this name
		Name         string
		Mode         fs.FileMode
		Body, Target string
	}
	_, _ = fmt.Fprintf(f, fmt.FormatString(f, verb), Entry{e.Name, e.Mode, e.Body, e.Target}) // f is a buffer
}
