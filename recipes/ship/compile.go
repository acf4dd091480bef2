package ship

import (
	"bytes"
	"context"
	"crypto/sha256"
	"debug/elf"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
)

// compilation is a run of "go build".
type compilation struct {
	dir      string
	flags    []string
	settings []string // environment variables, GOARCH first
}

// once returns the path of the program. All builds of a play get the same one, even if the source is
// edited meanwhile, until a stage changes the control node.
func (c compilation) once(ctx context.Context) (string, error) {
	key := fmt.Sprintf("go build %q %s", c, program.BuildOf(ctx).LocalChanges)
	return program.AskOnce(ctx, key, func() (string, error) { return c.run(ctx) })
}

// run leaves the program in the user's cache, because a job may be checked now and applied later. It
// is named by its digest, so that runs cannot overwrite each other's.
func (c compilation) run(ctx context.Context) (string, error) {
	cache, err := openCache()
	if err != nil {
		return "", fmt.Errorf("there is no place for the compiled program: %w", err)
	}
	work, err := os.MkdirTemp(cache, "build")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(work) }()
	output := filepath.Join(work, "program")

	// Without these two flags, the program would hold the checkout's path and commit.
	args := slices.Concat([]string{"build", "-C", c.dir, "-trimpath", "-buildvcs=false"}, c.flags, []string{"-o", output, "."})
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Env = slices.Concat(os.Environ(), []string{"GOOS=linux", "CGO_ENABLED=0"}, c.settings)
	messages, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("go build of %s with %s: %w\n%s", c.dir, c.settings[0], err, bytes.TrimSpace(messages))
	}
	data, err := os.ReadFile(output)
	if err != nil {
		return "", err
	}
	if !bytes.HasPrefix(data, []byte(elf.ELFMAG)) {
		return "", fmt.Errorf("%s is not a main package", c.dir)
	}
	path := filepath.Join(cache, fmt.Sprintf("%x", sha256.Sum256(data)))
	return path, os.Rename(output, path)
}

// cacheAge is how long a program stays after it was last built.
const cacheAge = 48 * time.Hour

// openCache returns the directory of the compiled programs, and removes the old ones.
func openCache() (string, error) {
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir = filepath.Join(dir, fmt.Sprint("hrun-ship-", os.Geteuid())) // sudo may keep HOME
	entries, _ := os.ReadDir(dir)                                    // it may not exist yet
	for _, e := range entries {
		info, err := e.Info()
		if err == nil && time.Since(info.ModTime()) > cacheAge {
			_ = os.RemoveAll(filepath.Join(dir, e.Name()))
		}
	}
	return dir, os.MkdirAll(dir, 0o700)
}
