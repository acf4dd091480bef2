package compile

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/internal/text/stable"
)

// Cached returns the program for the packages, unless it was never built or one of
// its sources has changed. It starts no process.
func Cached(wanted Packages) (program string, ok bool) {
	e, err := entryOf(wanted)
	if err != nil {
		return "", false
	}
	var s sources
	if text, err := os.ReadFile(filepath.Join(e.dir, manifest)); err != nil || json.Unmarshal(text, &s) != nil {
		return "", false
	}
	digest, err := s.digest()
	if err != nil {
		return "", false
	}
	if _, err := os.Stat(e.program(digest)); err != nil {
		return "", false
	}
	_ = os.Chtimes(e.dir, time.Time{}, time.Now()) // keeps it from being pruned
	return e.program(digest), true
}

// manifest is the file that holds an entry's [sources].
const manifest = "sources.json"

// entry is the cache directory of one set of recipes.
type entry struct{ dir string }

func entryOf(wanted Packages) (entry, error) {
	root, err := os.UserCacheDir()
	if err != nil {
		return entry{}, err
	}
	key := append([]string{runtime.GOOS, runtime.GOARCH}, wanted.Recipes...)
	if len(wanted.Roles) > 0 { // they may have no go.mod to say which hrun they use
		version, clone := gotool.OwnModule()
		key = append(append(key, version, clone), wanted.Roles...)
	}
	for _, name := range []string{"GOFLAGS", "GOWORK", "GOENV", "GOTOOLCHAIN", "GOEXPERIMENT", "CGO_ENABLED"} {
		key = append(key, os.Getenv(name))
	}
	sum := sha256.Sum256([]byte(stable.Quote(key)))
	// The user ID keeps root's files apart if sudo preserves $HOME.
	return entry{filepath.Join(root, fmt.Sprint("hrun-recipes-", os.Geteuid()), fmt.Sprintf("%x", sum[:12]))}, nil
}

// RememberRoles notes the roles that some playbooks or recipes have needed, given their absolute paths.
func RememberRoles(users, roles []string) {
	if e, err := entryOf(Packages{Recipes: append([]string{"roles of"}, users...)}); err == nil && os.MkdirAll(e.dir, 0o700) == nil {
		_ = os.WriteFile(filepath.Join(e.dir, "roles"), []byte(strings.Join(roles, "\x00")), 0o600) // or they are found again
	}
}

// RememberedRoles returns the directories of [RememberRoles]. They may have changed since.
func RememberedRoles(users []string) []string {
	e, err := entryOf(Packages{Recipes: append([]string{"roles of"}, users...)})
	if err != nil {
		return nil
	}
	text, _ := os.ReadFile(filepath.Join(e.dir, "roles")) // there usually is none
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == 0 })
}

func (e entry) program(digest string) string { return filepath.Join(e.dir, "hrun-"+digest) }

// scratch creates a directory for one build, so that concurrent builds need no lock.
func (e entry) scratch() (string, error) {
	if err := os.MkdirAll(e.dir, 0o700); err != nil {
		return "", err
	}
	return os.MkdirTemp(e.dir, "build-")
}

// store moves a program from its scratch directory into the cache.
func (e entry) store(program string, s sources, digest string) (string, error) {
	prune(e.dir, "hrun-*", time.Minute) // another run may be about to start a newer one
	prune(e.dir, "build-*", 24*time.Hour)
	prune(filepath.Dir(e.dir), "*", 30*24*time.Hour)
	text, err := json.Marshal(s)
	if err != nil {
		return "", err
	}
	if err := os.WriteFile(program+".json", text, 0o600); err != nil {
		return "", err
	}
	if err := os.Rename(program, e.program(digest)); err != nil {
		return "", err
	}
	return e.program(digest), os.Rename(program+".json", filepath.Join(e.dir, manifest))
}

// prune removes old files. Failures only waste space.
func prune(dir, pattern string, age time.Duration) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		matches, _ := filepath.Match(pattern, e.Name())
		if info, err := e.Info(); matches && err == nil && time.Since(info.ModTime()) > age {
			_ = os.RemoveAll(filepath.Join(dir, e.Name()))
		}
	}
}
