package recipeid

import (
	"context"
	"net/url"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// belongsTo reports whether a path is in the repository at top, and not in one of its submodules.
func belongsTo(top, name string) bool {
	own, found := paths.Repository(name)
	return found && own == top
}

// originOf returns the server and the path of a repository's origin, or "". It leaves out the protocol, the port
// and the login, which differ between clones.
func originOf(ctx context.Context, top string) string {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	gitDir := "--git-dir=" + filepath.Join(top, ".git")                                                           // unlike -C, it overrides the GIT_DIR of a hook
	out, _ := exec.CommandContext(ctx, "git", gitDir, "config", "--local", "--get", "remote.origin.url").Output() // it fails if there is none
	address := strings.TrimSpace(string(out))
	server, name, hasColon := strings.Cut(address, ":")
	if hasColon && !strings.HasPrefix(name, "//") { // as in git@example.com:shop
		address = "ssh://" + server + "/" + strings.TrimPrefix(name, "/")
	}
	u, err := url.Parse(address)
	if err == nil && u.Host != "" {
		address = strings.ToLower(u.Hostname()) + u.Path
	}
	return strings.TrimSuffix(strings.TrimRight(address, "/"), ".git")
}
