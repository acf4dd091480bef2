package checkout

import (
	"fmt"
	"maps"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/pycompat/pypath"
)

// Options describe a worker's run.
type Options struct {
	Top     string    // the playbook's directory
	Started time.Time // on this worker; what has changed since then may be the run's own work

	// Writes says that tasks may write on the control node, so an earlier worker of the run may have
	// done that. Produces says that some are meant to: what only the worker has is then taken for
	// the output of an earlier run.
	Writes, Produces bool

	Warn func(string)
}

// Verifier compares files with a manifest. Its methods take absolute paths, and accept those
// outside the project. It is safe for concurrent use.
type Verifier struct {
	Options
	dirs map[string]listing // by absolute path
	sums sync.Map           // of type summed, by path
}

type summed struct {
	stamp filestamp.Stamp
	sum   string
}

// NewVerifier returns a verifier for the result of [List].
func NewVerifier(listed []byte, o Options) (*Verifier, error) {
	m, err := decode(listed)
	if err != nil {
		return nil, err
	}
	if o.Writes && m.Made.Before(o.Started) {
		o.Started = m.Made
	}
	v := &Verifier{Options: o, dirs: map[string]listing{}}
	for name, l := range m.Dirs {
		v.dirs[filepath.Join(o.Top, name)], v.dirs[filepath.Join(paths.Real(o.Top), name)] = l, l
	}
	return v, nil
}

// File verifies that a path is absent or present as on the client, and the content of a file.
func (v *Verifier) File(path string) error {
	theirs, have, known := v.lookUp(path)
	own, here := stat(path)
	switch {
	case !known, !have && !here:
		return nil
	case !here:
		return v.differs(path, "is missing")
	case !have && v.Produces:
		return nil
	case !have:
		return v.differs(path, "is left over")
	case own.Dir != theirs.Dir, own.Size != theirs.Size:
		return v.differs(path, "is different")
	case own.Dir:
		return nil
	case theirs.Sum == "":
		v.Warn(v.name(path) + " is compared with the client's copy only by its size")
		return nil
	}
	if got, err := v.sum(path); err != nil || got == theirs.Sum { // whoever reads it reports the error
		return nil
	}
	return v.differs(path, "is different")
}

// Below verifies the files in a directory that match a pattern. Without a pattern, it verifies all
// that is below, which is nothing for a file.
func (v *Verifier) Below(dir, pattern string) error {
	dir = filepath.Clean(dir)
	theirs, listed := v.dirs[dir]
	if !listed {
		if e, _, _ := v.lookUp(dir); e.Dir {
			v.warnUnlisted(dir)
		}
		return nil
	}
	all, _ := list(dir) // then the client's files are missing
	maps.Copy(all, theirs)
	matches := pypath.Matcher(pattern)
	for _, name := range all.names() {
		if pattern != "" && (all[name].Dir || !matches(name)) {
			continue
		}
		path := filepath.Join(dir, name)
		err := v.File(path)
		if err == nil && all[name].Dir {
			err = v.Below(path, "")
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// lookUp returns what the client has at a path, if that is known.
func (v *Verifier) lookUp(path string) (e entry, have, known bool) {
	for part := path; part != filepath.Dir(part) && !isPrivate(part); part = filepath.Dir(part) {
		l, listed := v.dirs[filepath.Dir(part)]
		if !listed {
			continue
		}
		e, have = l[filepath.Base(part)]
		switch {
		case part == path:
			return e, have, true
		case !e.Dir:
			return entry{}, false, true
		}
		if _, here := stat(path); here {
			v.warnUnlisted(part)
		}
		break
	}
	return entry{}, false, false
}

func (v *Verifier) warnUnlisted(dir string) {
	v.Warn(v.name(dir) + " is not compared with the client's copy, because the client could not list all of the project")
}

// differs returns the error for a difference, or only warns if the run may have made it.
func (v *Verifier) differs(path, how string) error {
	var st unix.Stat_t
	for nearest := path; unix.Stat(nearest, &st) != nil && v.Writes && nearest != filepath.Dir(nearest); {
		nearest = filepath.Dir(nearest) // removing a file changes its directory
	}
	if time.Unix(st.Ctim.Unix()).After(v.Started) {
		v.Warn(v.name(path) + " " + how + " on the worker, but has changed since the run began, so it is taken for the run's own work")
		return nil
	}
	return jinja.Fatal{Err: fmt.Errorf("the worker's copy of the project is not the client's: %s %s; update it, and run again", v.name(path), how)}
}

func (v *Verifier) name(path string) string {
	name, _ := filepath.Rel(v.Top, path) // both are absolute
	return name
}

// sum reads a file once for all hosts.
func (v *Verifier) sum(path string) (string, error) {
	if known, ok := v.sums.Load(path); ok && known.(summed).stamp.Current() {
		return known.(summed).sum, nil
	}
	stamp := filestamp.Take(path)
	got, err := sum(path)
	if err == nil {
		v.sums.Store(path, summed{stamp, got})
	}
	return got, err
}
