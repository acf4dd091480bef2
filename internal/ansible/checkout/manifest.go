// Package checkout compares a worker's copy of a project with the client's. The client lists its
// files in a manifest, and the worker verifies each one that the run reads.
package checkout

import (
	"bytes"
	"compress/flate"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/subpath"
)

// A project may lie in a large directory, and its manifest travels with the request for a run.
const (
	maxListed = 192 << 10 // bytes of names and sums
	maxHashed = 256 << 20 // bytes of content; further files are known only by their size
	sumSize   = 8         // enough to tell versions of a file apart
)

// manifest is stored with a run. Add fields, but do not rename them or change their meaning.
type manifest struct {
	Version int
	Made    time.Time
	Dirs    map[string]listing // by their path from the playbook's directory
}

const version = 1

// listing is all files and directories in a directory, by name.
type listing map[string]entry

type entry struct {
	Dir  bool
	Size int64
	Sum  string // empty if it is not known
}

// IsClutter reports whether tools leave a file or a directory of that name in a checkout.
func IsClutter(name string) bool {
	return slices.Contains([]string{".git", ".hg", ".svn", ".hrun", ".ansible", ".cache", ".DS_Store", ".galaxy_install_info", "__pycache__"}, name) ||
		slices.Contains([]string{".retry", ".pyc", ".swp"}, filepath.Ext(name)) || strings.HasSuffix(name, "~")
}

// List returns the manifest of what is below the roots, with paths from top. All are absolute. If
// not everything fits, it prefers the directories near a root, and those that are not minor.
func List(top string, roots []string, minor func(dir string) bool) ([]byte, error) {
	m := manifest{Version: version, Made: time.Now(), Dirs: map[string]listing{}}
	room, unhashed := maxListed, int64(maxHashed)
	for due, later := slices.Clone(roots), []string(nil); len(due)+len(later) > 0; {
		if len(due) == 0 {
			due, later = later, nil
		}
		dir := due[0]
		due = due[1:]
		name, err := filepath.Rel(top, dir)
		if err != nil {
			return nil, err
		}
		if m.Dirs[name] != nil || room < len(name) {
			continue
		}
		found, err := list(dir)
		size := len(name)
		for name := range found {
			size += len(name) + sumSize
		}
		if err != nil || size > room { // the worker warns if it reads from there
			continue
		}
		m.Dirs[name], room = found, room-size
		for _, name := range found.names() {
			switch e, path := found[name], filepath.Join(dir, name); {
			case !e.Dir && e.Size <= unhashed:
				e.Sum, _ = sum(path) // likewise
				found[name], unhashed = e, unhashed-e.Size
			case !e.Dir, subpath.Within(paths.Real(dir), paths.Real(path)): // a link to a parent
			case minor(path) || name[0] == '.' || name == "node_modules" || name == "venv":
				later = append(later, path)
			default:
				due = append(due, path)
			}
		}
	}
	var b bytes.Buffer
	w, _ := flate.NewWriter(&b, flate.DefaultCompression) // the level is valid
	err := errors.Join(gob.NewEncoder(w).Encode(m), w.Close())
	return b.Bytes(), err
}

func decode(data []byte) (m manifest, err error) {
	if err = gob.NewDecoder(flate.NewReader(bytes.NewReader(data))).Decode(&m); err == nil && m.Version != version {
		err = fmt.Errorf("it has version %d", m.Version)
	}
	if err != nil {
		return m, fmt.Errorf("cannot read the list of the client's files: %w", err)
	}
	return m, nil
}

// list follows links, and leaves the sums empty.
func list(dir string) (listing, error) {
	entries, err := os.ReadDir(dir)
	found := listing{}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if own, ok := stat(path); ok && !isPrivate(path) {
			found[e.Name()] = own
		}
	}
	return found, err
}

func (l listing) names() []string { return slices.Sorted(maps.Keys(l)) }

// stat reports false for what is neither a file nor a directory.
func stat(path string) (entry, bool) {
	switch info, err := os.Stat(path); {
	case err != nil:
		return entry{}, false
	case info.IsDir():
		return entry{Dir: true}, true
	default:
		return entry{Size: info.Size()}, info.Mode().IsRegular()
	}
}

// isPrivate reports whether a path is not part of a project: clutter, or something like ~/.ssh.
func isPrivate(path string) bool {
	home, _ := os.UserHomeDir() // there may be none
	name := filepath.Base(path)
	return IsClutter(name) || name[0] == '.' && filepath.Dir(path) == filepath.Clean(home)
}

func sum(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return "", err
	}
	return string(h.Sum(nil)[:sumSize]), nil
}
