package recipeid

import (
	"context"
	"net/url"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// belongsTo reports whether a path is in the repository at top, and not in one of its submodules.
func belongsTo(top, name string) bool {
	own, found := paths.Repository(name)
	return found && own == top
}

// originOf returns the address of a repository's origin, or else its own directory.
func (n Namer) originOf(ctx context.Context, top string) string {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	gitDir := "--git-dir=" + filepath.Join(top, ".git") // unlike -C, it overrides the GIT_DIR of a hook
	out, err := exec.CommandContext(ctx, "git", gitDir, "config", "--local", "--default=", "--get", "remote.origin.url").Output()
	if err != nil {
		n.Warn(warning.HostRecord.Labelf("git cannot tell the origin of %s (%v), so this run counts as another project, and leftovers may be missed or kept", top, err))
	}
	address := strings.TrimSpace(string(out))
	if address == "" {
		return top
	}
	return strings.TrimSuffix(strings.TrimRight(canonical(top, address), "/"), ".git")
}

// canonical returns the address of a remote without the protocol, the port and the login, which differ between clones.
func canonical(top, address string) string {
	server, name, hasColon := strings.Cut(address, ":")
	switch {
	case filepath.IsAbs(address):
		return address
	case !hasColon:
		return filepath.Join(top, address)
	case !strings.HasPrefix(name, "//"): // as in git@example.com:shop
		address = "ssh://" + server + "/" + strings.TrimPrefix(name, "/")
	}
	u, err := url.Parse(address)
	if err != nil {
		return address
	}
	return strings.ToLower(u.Hostname()) + u.Path
}
