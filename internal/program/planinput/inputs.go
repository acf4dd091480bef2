package planinput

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
	Extent Extent         // of the snapshot
	Flows  map[int][]Flow // by a number that tells a source from most others of its job

	// IdleNames are the names of tasks and plays, as they are written, that show an input which cannot
	// reach a change.
	IdleNames []string

	// Delegated are the titles, without labels, of the loops whose items may choose their delegates.
	Delegated []string

	// SecretEnv are the environment variables that can reach a change, and whose names say that they are
	// secret. A run can get consent to another value.
	SecretEnv []string

	JobTokens []string // see [Applied.JobTokens]

	PinsEverything bool // all variables and code are among the inputs, since some work may use any

	Planned *Guard // of the plan that the inputs are compared with; may be nil

	parts    map[string]map[string]bool
	files    map[string]string // sums, by path
	added    map[string]string // likewise, of the files that were added
	idle     *Inputs           // that cannot reach a change; may be nil
	deferred *Inputs           // may be nil
	logins   *Inputs           // may be nil
}

// Deferred returns where to add the variables and groups that are compared only when the run reads them.
func (in *Inputs) Deferred() *Inputs {
	if in.deferred == nil {
		in.deferred = &Inputs{}
	}
	return in.deferred
}

// Logins is like [Inputs.Deferred], for connection variables. They count only if [Snapshot.Private] is set.
func (in *Inputs) Logins() *Inputs {
	if in.logins == nil {
		in.logins = &Inputs{}
	}
	return in.logins
}

// Has reports whether an input has been added.
func (in *Inputs) Has(name string) bool { return in.parts[name] != nil }

// AddFlow adds the flow of a source.
func (in *Inputs) AddFlow(source int, f Flow) { set(&in.Flows, source, append(in.Flows[source], f)) }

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
	in.parts[name][sumOfPart(content)] = true
}

func sumOfPart(content string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(content))) }

// AddFile adds the regular file at a path.
func (in *Inputs) AddFile(name, path string) {
	sums := in.FileSums()
	if sums[path] == "" {
		sums[path] = sumOf(path)
	}
	in.Add(File+name, sums[path])
	set(&in.added, path, shortened(sums[path]))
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
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // a pipe can be read only once
		return ""
	}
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
