package editor

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/hrun-dev/hrun/internal/localos/fileowner"
)

// workspace is the private directory of one edit. The watcher gets it as JSON.
type workspace struct {
	Dir, Name string
	Keeper    Keeper

	lock *os.File // held by hrun and the watcher; nil in a rescuing process
}

// originalSum is the file with the SHA-256 of the text before the edit.
const originalSum = ".hrun-original-1"

// parentDirs returns where workspaces may be: in memory if possible.
func parentDirs(getenv func(string) string) (dirs []string) {
	const tmpfs, ramfs = 0x01021994, 0x858458f6 // statfs(2)
	for _, dir := range []string{getenv("XDG_RUNTIME_DIR"), "/dev/shm"} {
		var st syscall.Statfs_t
		if filepath.IsAbs(dir) && syscall.Statfs(dir, &st) == nil && (uint32(st.Type) == tmpfs || uint32(st.Type) == ramfs) {
			dirs = append(dirs, dir)
		}
	}
	temporary := getenv("TMPDIR")
	if !filepath.IsAbs(temporary) {
		temporary = "/tmp"
	}
	return append(dirs, temporary)
}

// prefix starts the names of the workspaces of one document.
func prefix(k Keeper) string {
	sum := sha256.Sum256([]byte(k.Path + "\x00" + k.Secret))
	return fmt.Sprintf("hrun-edit-%x-", sum[:8])
}

func newWorkspace(parents []string, k Keeper, name string) (w *workspace, err error) {
	w = &workspace{Name: name, Keeper: k}
	for _, parent := range parents {
		w.Dir, err = os.MkdirTemp(parent, prefix(k))
		if err == nil { // mode 0700
			break
		}
	}
	if err != nil {
		return nil, err
	}
	w.lock, err = tryLock(w.Dir)
	if err != nil {
		return nil, errors.Join(err, os.Remove(w.Dir))
	}
	return w, nil
}

func tryLock(dir string) (*os.File, error) {
	f, err := os.OpenFile(dir, os.O_RDONLY|syscall.O_DIRECTORY|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); errors.Is(err, syscall.EWOULDBLOCK) {
		return nil, errors.Join(fmt.Errorf("%s is in use", dir), f.Close())
	}
	return f, nil // also on a file system without locks
}

// abandoned returns the workspaces of earlier edits of a document that no process looks after.
func abandoned(parents []string, k Keeper, name string) (all []*workspace) {
	for _, parent := range parents {
		entries, _ := os.ReadDir(parent)
		for _, e := range entries {
			dir := filepath.Join(parent, e.Name())
			if !strings.HasPrefix(e.Name(), prefix(k)) || fileowner.Of(dir) != os.Geteuid() {
				continue
			}
			if _, err := os.Stat(filepath.Join(dir, originalSum)); err != nil {
				continue // it has no text, and may be about to be locked
			}
			if lock, err := tryLock(dir); err == nil {
				all = append(all, &workspace{dir, name, k, lock})
			}
		}
	}
	return all
}

func (w *workspace) file() string { return filepath.Join(w.Dir, w.Name) }

func (w *workspace) fill(content []byte) error {
	sum := sha256.Sum256(content)
	if err := os.WriteFile(filepath.Join(w.Dir, originalSum), sum[:], 0o600); err != nil {
		return err
	}
	return os.WriteFile(w.file(), content, 0o600)
}

// rescue keeps the edited text and what the editor has left beside it, such as a swap file,
// and removes the workspace. If that would lose any of it, the workspace stays.
func (w *workspace) rescue(note func(string)) error {
	original, _ := os.ReadFile(filepath.Join(w.Dir, originalSum))
	entries, err := os.ReadDir(w.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		if e.Name() == originalSum || !e.Type().IsRegular() {
			continue
		}
		content, failed := os.ReadFile(filepath.Join(w.Dir, e.Name()))
		if sum := sha256.Sum256(content); failed != nil || len(content) == 0 || bytes.Equal(sum[:], original) {
			err = errors.Join(err, failed)
			continue
		}
		what, suffix := "your unsaved changes are", ""
		if e.Name() != w.Name {
			what, suffix = "the editor's own file "+e.Name()+" is", "."+strings.Trim(filepath.Ext(e.Name()), ".~#")
		}
		where, failed := w.Keeper.keep(content, strings.TrimSuffix(suffix, "."), filepath.Dir(w.Dir))
		if err = errors.Join(err, failed); failed == nil {
			note(what + " kept " + where)
		}
	}
	if err != nil {
		return fmt.Errorf("your changes could not be encrypted, and remain as plain text in %s until the next edit: %w", w.Dir, errors.Join(err, w.unlock()))
	}
	return w.remove()
}

// remove deletes the text before the file by which a later edit would find it.
func (w *workspace) remove() error {
	entries, _ := os.ReadDir(w.Dir)
	for _, e := range entries {
		if e.Name() != originalSum {
			_ = os.RemoveAll(filepath.Join(w.Dir, e.Name())) // the next call reports it
		}
	}
	return errors.Join(os.RemoveAll(w.Dir), w.unlock())
}

func (w *workspace) unlock() error {
	if w.lock == nil {
		return nil
	}
	return w.lock.Close()
}
