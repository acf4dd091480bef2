package planinput

import (
	"bytes"
	"compress/flate"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/text/subpath"
)

// A project may lie in a large directory. What does not fit is not pinned.
const (
	maxListed = 10_000  // files and directories that no task is known to read
	maxLocal  = 100_000 // those that [LocalWork] may read
	maxHashed = 1 << 30 // bytes in either
)

const snapshotVersion = 1

// Snapshot is the state of the control node when a plan was made. It has much more than the run will
// read, so a difference counts only when the run gets there; see [Guard]. It is stored in plans: add
// fields, but do not rename them.
type Snapshot struct {
	Version int               `json:"version"`
	Files   map[string]entry  `json:"files"`             // by absolute path
	Env     map[string]string `json:"env"`               // sums, by name; empty for a secret that is not pinned
	AllEnv  bool              `json:"all_env,omitempty"` // no other variable was set

	// Private means that the plan also pins the secrets of the environment, password files and
	// connection variables. That takes a key, since such values can be guessed from a plain digest.
	Private bool `json:"private,omitempty"`

	// OpenLogs means that each log that the job had open is [entry.InUse]. Otherwise any log may be the job's own.
	OpenLogs bool `json:"open_logs,omitempty"`
}

// entry is a file or a directory. Its mode and sum are those of what a link leads to.
type entry struct {
	Mode   fs.FileMode `json:"mode"`
	Sum    string      `json:"sum,omitempty"` // empty if the content is not pinned
	Link   string      `json:"link,omitempty"`
	Listed bool        `json:"listed,omitempty"` // the snapshot has all that is in this directory
	InUse  bool        `json:"in_use,omitempty"` // see [Extent.inUse]
	Output bool        `json:"output,omitempty"` // see [isOwnOutput]

	Tracked bool `json:"tracked,omitempty"` // see [tracked]
	Ignored bool `json:"ignored,omitempty"` // see [ignored]
	Hidden  bool `json:"hidden,omitempty"`  // see [recorder.addHidden]
	State   bool `json:"state,omitempty"`   // see [Extent.statePlaces]
}

// Extent says what a snapshot covers. The paths are absolute.
type Extent struct {
	Paths []string // that the check has read or looked at
	Dirs  []string // that it has listed
	Trees []string // that the run may read as a whole
	Env   []string // the variables that the check has read

	// Sensitive are files that may be little more than a password.
	Sensitive []string

	// Roots are the directories of the project, most important first. They are covered as far as the
	// limits allow.
	Roots []string

	// For [LocalWork]:
	Tops      []string               // the roots that are not those of roles
	Local     []string               // what such work reads in or near the project; it has limits of its own
	Unnamed   bool                   // it also reads files that only the run can name
	Expected  LocalWork              // what it reads as it is before the run
	Outputs   []string               // what it creates, replaces or removes
	State     []string               // where the settings make hrun itself write
	Since     time.Time              // when the check began
	IsClutter func(name string) bool // reports whether tools leave such a file in any checkout
}

// Snapshot records the extent of the inputs. If that is to be encrypted, it includes the sensitive files,
// the roots and the whole environment, since short contents can be guessed from it. Otherwise it leaves out
// the values that are secret.
func (in *Inputs) Snapshot(encrypted bool, isSecret func(name, text string) bool) *Snapshot {
	s := &Snapshot{Version: snapshotVersion, Files: map[string]entry{}, Env: map[string]string{}, AllEnv: encrypted, Private: encrypted}
	s.OpenLogs = true
	r := recorder{Snapshot: s, sums: in.FileSums(), entries: maxListed, bytes: maxHashed}
	r.tracked = tracked(in.Extent.workspaces())
	for _, path := range in.Extent.Paths {
		r.add(path, true)
	}
	for _, dir := range in.Extent.Dirs {
		r.list(dir, false)
	}
	r.walk(in.Extent.Trees, nil)
	if encrypted {
		for _, path := range in.Extent.Sensitive {
			r.add(path, true)
		}
		r.walk(in.Extent.Roots, r.isRarelySource)
	}
	r.entries, r.bytes = maxLocal, maxHashed
	for _, path := range in.Extent.Local {
		r.add(path, (encrypted || !isForeign(path, true)) && r.fits(path))
	}
	local := in.Extent.Local
	if encrypted && in.Extent.Unnamed {
		local = slices.Concat(local, in.Extent.Tops)
	}
	r.walk(local, func(path string, atTop bool) bool { return isForeign(path, atTop) && (!encrypted || !r.tracked[path]) })
	isState := in.Extent.statePlaces()
	if encrypted {
		r.addHidden(slices.Concat(in.Extent.workspaces(), local))
		r.addHiddenTrees(local, isState)
	}
	if encrypted && len(in.Extent.Expected.Programs) > 0 {
		r.entries = maxListed
		r.addHiddenTrees(in.Extent.workspaces(), isState)
	}
	isIgnored := ignored(in.Extent.workspaces())
	for path, e := range s.Files {
		e.State = isState[path]
		e.Ignored = isIgnored[path]
		e.Tracked = r.tracked[path]
		e.InUse = (!e.Tracked || isOwnOutput(path)) && in.Extent.inUse(path)
		e.Output = e.InUse && isOwnOutput(path)
		s.Files[path] = e
	}
	for _, pair := range os.Environ() {
		name, text, _ := strings.Cut(pair, "=")
		switch {
		case !encrypted && !slices.Contains(in.Extent.Env, name):
		case !encrypted && isSecret(name, text):
			s.Env[name] = ""
		default:
			s.Env[name] = sumOfText(text)
		}
	}
	return s
}

// sumLength is how many hex digits of a SHA-256 a snapshot keeps.
const sumLength = 32

func shortened(sum string) string { return sum[:min(len(sum), sumLength)] }

func sumOfText(text string) string { return shortened(fmt.Sprintf("%x", sha256.Sum256([]byte(text)))) }

// recorder fills a snapshot.
type recorder struct {
	*Snapshot
	sums    map[string]string // see [Inputs.FileSums]
	tracked map[string]bool

	// What is left of the limits.
	entries int
	bytes   int64
}

// add records a path if it exists, and returns its entry.
func (r *recorder) add(path string, withContent bool) entry {
	e, known := r.Files[path]
	if !known {
		e, known = describe(path)
	}
	if !known || isKernelState(path) {
		return entry{}
	}
	if withContent && e.Mode.IsRegular() && e.Sum == "" {
		if r.sums[path] == "" {
			r.sums[path] = sumOf(path)
		}
		e.Sum = shortened(r.sums[path])
	}
	r.Files[path] = e
	return e
}

// list records what is in a directory, without the content of files, and returns its paths. If that is
// limited and does not fit, it returns none.
func (r *recorder) list(dir string, limited bool) (paths []string) {
	e := r.add(dir, false)
	if !e.Mode.IsDir() {
		return nil
	}
	children, err := os.ReadDir(dir)
	if err != nil || limited && len(children) > r.entries {
		return nil
	}
	if limited {
		r.entries -= len(children)
	}
	for _, child := range children {
		path := filepath.Join(dir, child.Name())
		r.add(path, false)
		paths = append(paths, path)
	}
	e.Listed = true
	r.Files[dir] = e
	return paths
}

// walk records what is below some directories, one after the other and level by level. If skips is nil, it takes
// the whole of them. Otherwise it keeps to the limits.
func (r *recorder) walk(roots []string, skips func(path string, atTop bool) bool) {
	whole := skips == nil
	walked := map[string]bool{}
	for _, root := range roots {
		r.add(root, whole)
		for due := []string{root}; len(due) > 0; due = due[1:] {
			dir := due[0]
			if walked[dir] || isLoop(dir) {
				continue
			}
			walked[dir] = true
			for _, path := range r.list(dir, !whole) {
				switch {
				case !whole && skips(path, dir == root):
				case r.Files[path].Mode.IsDir():
					due = append(due, path)
				case whole || r.fits(path):
					r.add(path, true)
				}
			}
		}
	}
}

func (r *recorder) isRarelySource(path string, atTop bool) bool {
	isSource := r.Private && r.tracked[path] // even if its name is hidden
	return isForeign(path, atTop && !isSource)
}

// addHidden records the content of the hidden files in some directories, where nothing else has called for it.
// Such a file may be a setting of the project or a credential of the job.
func (r *recorder) addHidden(dirs []string) {
	for path, e := range r.Files {
		if e.Mode.IsRegular() && e.Sum == "" && isForeign(path, true) && slices.Contains(dirs, filepath.Dir(path)) && r.fits(path) {
			e = r.add(path, true)
			e.Hidden = true
			r.Files[path] = e
		}
	}
}

// addHiddenTrees is like [recorder.addHidden], for the hidden directories that hold neither state nor a cache.
func (r *recorder) addHiddenTrees(dirs []string, isState map[string]bool) {
	skips := func(path string, _ bool) bool { return isState[path] || isToolDirectory(path) }
	for _, dir := range dirs {
		children, _ := os.ReadDir(dir) // it may be a file
		for _, child := range children {
			path := filepath.Join(dir, child.Name())
			if e := r.Files[path]; e.Mode.IsDir() && !e.Listed && isForeign(path, true) && !skips(path, true) {
				e.Hidden = true
				r.Files[path] = e
				r.walk([]string{path}, skips)
			}
		}
	}
}

// fits counts a file against the limit, if there is room for it.
func (r *recorder) fits(path string) bool {
	if r.sums[path] != "" {
		return true
	}
	info, err := os.Stat(path)
	if err != nil || info.Size() > r.bytes {
		return false
	}
	r.bytes -= info.Size()
	return true
}

// isForeign reports whether a path belongs to a tool. At the top of a project, that goes for all hidden
// names, such as .env and .vault_pass.
func isForeign(path string, atTop bool) bool {
	name := filepath.Base(path)
	return atTop && name[0] == '.' || slices.Contains([]string{".git", ".hrun", "node_modules", "venv", "__pycache__"}, name)
}

// isLoop reports whether a directory is a link to one that the path has gone through.
func isLoop(dir string) bool {
	own, err := os.Stat(dir)
	for above := dir; err == nil && above != filepath.Dir(above); {
		above = filepath.Dir(above)
		if info, err := os.Stat(above); err == nil && os.SameFile(own, info) {
			return true
		}
	}
	return false
}

// isKernelState reports whether a path shows the state of the machine. Like a fact, that is not pinned.
func isKernelState(path string) bool {
	return subpath.Within(path, "/proc") || subpath.Within(path, "/sys")
}

// describe returns the entry of a path without its sum, and whether it exists.
func describe(path string) (e entry, exists bool) {
	info, err := os.Lstat(path)
	if err != nil {
		return entry{}, false
	}
	if info.Mode().Type() == fs.ModeSymlink {
		e.Link, _ = os.Readlink(path) // it has just been seen
		if target, err := os.Stat(path); err == nil {
			info = target
		}
	}
	e.Mode = info.Mode()
	return e, true
}

// lookUp returns what was at a path, if that is known.
func (s *Snapshot) lookUp(path string) (e entry, existed, known bool) {
	e, existed = s.Files[path]
	if existed {
		return e, true, true
	}
	for above := path; above != filepath.Dir(above); {
		above = filepath.Dir(above)
		if parent, has := s.Files[above]; has {
			return entry{}, false, parent.Listed || !parent.Mode.IsDir()
		}
	}
	return entry{}, false, false
}

// Encode returns the snapshot as it is stored.
func (s *Snapshot) Encode() []byte {
	var b bytes.Buffer
	w, _ := flate.NewWriter(&b, flate.DefaultCompression)    // the level is valid
	_ = errors.Join(json.NewEncoder(w).Encode(s), w.Close()) // a buffer takes everything
	return b.Bytes()
}

// DecodeSnapshot reverses [Snapshot.Encode].
func DecodeSnapshot(data []byte) (*Snapshot, error) {
	s := &Snapshot{}
	if err := json.NewDecoder(flate.NewReader(bytes.NewReader(data))).Decode(s); err != nil {
		return nil, err
	}
	if s.Version != snapshotVersion {
		return nil, fmt.Errorf("it has version %d", s.Version)
	}
	return s, nil
}
