package planinput

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/gitrepo"
)

const gitTimeout = time.Minute

// tracked returns the files that git tracks in some directories, and the directories that lead to them. A
// file that only keeps an empty directory in git does not count.
func tracked(dirs []string) map[string]bool {
	all := map[string]bool{}
	for _, dir := range dirs {
		for _, path := range listedByGit(dir, "--recurse-submodules") {
			if slices.Contains([]string{".gitignore", ".gitkeep", ".keep"}, filepath.Base(path)) {
				continue
			}
			for ; len(path) > len(dir); path = filepath.Dir(path) {
				all[path] = true
			}
			all[dir] = true
		}
	}
	return all
}

// ignored returns the paths that git ignores in some directories. Each stands for all that is below it.
func ignored(dirs []string) map[string]bool {
	all := map[string]bool{}
	for _, dir := range dirs {
		for _, path := range listedByGit(dir, "--others", "--ignored", "--exclude-standard", "--directory") {
			all[path] = true
		}
	}
	return all
}

// listedByGit returns nothing if git is missing or fails, as it does in another user's repository.
func listedByGit(dir string, options ...string) (paths []string) {
	if !isInRepository(dir) {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), gitTimeout)
	defer cancel()
	args := append([]string{"-C", dir, "-c", "core.fsmonitor=", "ls-files", "-z"}, options...)
	out, err := gitrepo.Command(ctx, args...).Output()
	if err != nil {
		return nil
	}
	for name := range strings.SplitSeq(string(out), "\x00") {
		if name != "" {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths
}

func isInRepository(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, ".git"))
	return err == nil || dir != filepath.Dir(dir) && isInRepository(filepath.Dir(dir))
}
