package pin

import (
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
)

// Inputs are files, variables and the like, by names that are the same in every checkout. The zero
// value is empty.
type Inputs struct {
	parts map[string]map[string]bool
	files map[string]string // sums, by path
	idle  *Inputs           // that cannot reach a change; may be nil
}

// Unless returns where to add an input, given whether it is idle, which means that it cannot reach a change.
func (in *Inputs) Unless(idle bool) *Inputs {
	if !idle {
		return in
	}
	if in.idle == nil {
		in.idle = &Inputs{files: in.FileSums()}
	}
	return in.idle
}

// Idle returns the names of the inputs that were only added as idle.
func (in *Inputs) Idle() (names []string) {
	for name := range in.Unless(true).parts {
		if in.parts[name] == nil {
			names = append(names, name)
		}
	}
	return names
}

// Add adds a part of an input, such as its value for one host. Order and repetition do not count. The
// name is for people, as in "variable port".
func (in *Inputs) Add(name, content string) {
	if in.parts == nil {
		in.parts = map[string]map[string]bool{}
	}
	if in.parts[name] == nil {
		in.parts[name] = map[string]bool{}
	}
	in.parts[name][fmt.Sprintf("%x", sha256.Sum256([]byte(content)))] = true
}

// AddFile adds the regular file at a path.
func (in *Inputs) AddFile(name, path string) {
	sums := in.FileSums()
	if sums[path] == "" {
		sums[path] = sumOf(path)
	}
	in.Add("file "+name, sums[path])
}

// FileSums returns the SHA-256 of the files so far, in hex and by path. A caller that has hashed one
// may add it.
func (in *Inputs) FileSums() map[string]string {
	if in.files == nil {
		in.files = map[string]string{}
	}
	return in.files
}

// sumOf returns "" for a file that cannot be read, as the run could not either.
func sumOf(path string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, f); err != nil {
		return ""
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// All yields each name, in order, with a text that identifies the input. A short secret can be guessed from
// that, so it must not be stored as it is.
func (in *Inputs) All(yield func(name, sum string) bool) {
	for _, name := range slices.Sorted(maps.Keys(in.parts)) {
		if !yield(name, strings.Join(slices.Sorted(maps.Keys(in.parts[name])), "")) {
			return
		}
	}
}
