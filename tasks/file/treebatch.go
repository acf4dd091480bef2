package file

import (
	"io/fs"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A batch is new entries of one directory of a [Tree], with all that is below them. One script creates
// them; see [atomicwrite.Entries].
type batch struct {
	dir     string // relative to the tree
	entries []Entry
	size    batchSize
}

// minBatch is the least number of entries for which a batch is worthwhile.
const minBatch = 8

type batchSize struct {
	entries      int
	names, texts int // in bytes
}

// The limits of a batch spare the shell's stack, its command lines and its memory.
const (
	maxBatchEntries = 1000
	maxBatchNames   = 32 << 10
	maxBatchTexts   = 2 << 20
)

func (s batchSize) plus(other batchSize) batchSize {
	return batchSize{s.entries + other.entries, s.names + other.names, s.texts + other.texts}
}

func (s batchSize) fits() bool {
	return s.entries <= maxBatchEntries && s.names <= maxBatchNames && s.texts <= maxBatchTexts
}

// batchScripts returns the apply scripts of the entries that are created in a batch, by name. The first
// of each batch does the work of all. created must be sorted, and have all that is below its directories.
func (t Tree) batchScripts(created []Entry) map[string]sh.Script {
	scripts := map[string]sh.Script{}
	for _, b := range batches(created) {
		if len(b.entries) < minBatch {
			continue
		}
		for _, e := range b.entries {
			scripts[e.Name] = ":"
		}
		scripts[b.entries[0].Name] = b.script(t)
	}
	return scripts
}

// batches divides new entries. A directory that does not fit into one batch is in none, and its entries
// are divided in turn.
func batches(created []Entry) (all []*batch) {
	sizes := subtreeSizes(created)
	holding := map[string]*batch{} // by the name of an entry
	latest := map[string]*batch{}  // by its directory
	for _, e := range created {
		dir := path.Dir(e.Name)
		b := holding[dir]
		if b == nil {
			size, possible := sizes[e.Name]
			if !possible || !size.fits() {
				continue
			}
			if latest[dir] == nil || !latest[dir].size.plus(size).fits() {
				latest[dir] = &batch{dir: dir}
				all = append(all, latest[dir])
			}
			b = latest[dir]
			b.size = b.size.plus(size)
		}
		b.entries = append(b.entries, e)
		holding[e.Name] = b
	}
	return all
}

// subtreeSizes returns the size of each entry with all that is below it. It leaves out those that are,
// or contain, an entry that cannot be staged.
func subtreeSizes(entries []Entry) map[string]batchSize {
	sizes := map[string]batchSize{}
	var excluded []string
	for _, e := range entries {
		size := batchSize{entries: 1, names: len(e.Name) + len(" ./"), texts: len(e.Body) + len(e.Target)}
		for name := e.Name; name != "."; name = path.Dir(name) {
			sizes[name] = sizes[name].plus(size)
			if !e.canBeStaged() {
				excluded = append(excluded, name)
			}
		}
	}
	for _, name := range excluded {
		delete(sizes, name)
	}
	return sizes
}

// canBeStaged reports whether the mode lets a user other than root sync the entry, and fill and rename a
// directory.
func (e Entry) canBeStaged() bool {
	needed := map[string]fs.FileMode{"file": 0o400, "directory": 0o700}[e.kind()]
	return e.permissions()&needed == needed
}

func (b batch) script(t Tree) sh.Script {
	staged := atomicwrite.Entries{Dir: path.Join(t.Path, b.dir), Owner: t.Owner}
	for _, e := range b.entries {
		staged.All = append(staged.All, atomicwrite.Entry{
			Name: strings.TrimPrefix(e.Name, b.dir+"/"), Type: e.Mode.Type(), Mode: octal(e.permissions()), Text: e.Body + e.Target,
		})
	}
	return staged.Script()
}
