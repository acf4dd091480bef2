// Package gitrepo asks git which repository a checkout is of.
package gitrepo

import (
	"context"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// timeout limits each call of git.
const timeout = 10 * time.Second

// Checkout is what git says of a directory. A field is empty if git cannot tell, as outside a repository.
type Checkout struct {
	Top    string // the directory that has .git
	Prefix string // from there to the directory, with a slash at its end

	Origin, Upstream string // the addresses of those remotes; see [Remote]

	Commit    string // that is checked out
	First     string // the oldest commit that the checkout has of its history
	IsShallow bool   // the history may go back further
}

// Of returns the checkout that has a directory.
func Of(ctx context.Context, dir string) Checkout {
	top, found := paths.Repository(dir)
	if !found {
		return Checkout{}
	}
	c := Checkout{Top: top}
	c.Origin, _ = Remote(ctx, top, "origin")
	c.Upstream, _ = Remote(ctx, top, "upstream")
	head, _ := git(ctx, "-C", dir, "rev-parse", "HEAD", "--is-shallow-repository", "--show-prefix")
	lines := strings.SplitN(head+"\n\n", "\n", 3)
	c.Commit = lines[0]
	c.IsShallow = lines[1] != "false"
	c.Prefix = strings.TrimSuffix(lines[2], "\n\n")
	c.First, _ = git(ctx, "-C", dir, "rev-list", "--max-parents=0", "--first-parent", "HEAD")
	return c
}

// Remote returns the address of a remote of the repository at top, or "" if there is no such remote. It leaves out the
// protocol, the port, the login and the suffix, which differ between clones.
func Remote(ctx context.Context, top, name string) (string, error) {
	gitDir := "--git-dir=" + filepath.Join(top, ".git") // unlike -C, it works in another user's repository
	address, err := git(ctx, gitDir, "config", "--local", "--default=", "--get", "remote."+name+".url")
	address = strings.TrimSpace(address)
	if address == "" {
		return "", err
	}
	return strings.TrimSuffix(strings.TrimRight(canonical(top, address), "/"), ".git"), nil
}

func canonical(top, address string) string {
	address = withoutLogin(address)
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
		return address[strings.LastIndex(address, "@")+1:] // without the password
	}
	return strings.ToLower(u.Hostname()) + u.Path
}

// withoutLogin also covers a URL behind the name of a remote helper, as in hg::https://ann:secret@example.com/shop.
func withoutLogin(address string) string {
	return regexp.MustCompile(`://[^/]*@`).ReplaceAllString(address, "://")
}

// git returns the output without its last newline, or "" and an error.
func git(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	out, err := Command(ctx, args...).Output()
	if err != nil {
		return "", err
	}
	return strings.TrimSuffix(string(out), "\n"), nil
}
