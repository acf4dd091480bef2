package recordscript

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/localos/gitrepo"
)

// Complete fills in what the options lack. The project's directory defaults to the current one.
//
// Unless it has a name, a project is known by the first commit of its repository and its directory in that.
// Outside a repository it is known by its place, since two projects must never be taken for one.
func Complete(ctx context.Context, o hostrecord.Options) hostrecord.Options {
	machine, _ := os.Hostname() // these are all optional
	o.Root, _ = filepath.Abs(o.Root)
	if real, err := filepath.EvalSymlinks(o.Root); err == nil {
		o.Root = real
	}
	run := &o.Run
	if !hostrecord.IsID(run.ID) {
		var id [4]byte
		_, _ = rand.Read(id[:]) // it never fails
		run.ID = hex.EncodeToString(id[:])
	}
	if run.Time.IsZero() {
		run.Time = time.Now()
	}
	if run.Person == "" {
		run.Person = userName() + "@" + machine
	}
	o.Checkout = gitrepo.Of(ctx, o.Root)
	run.Commit = cmp.Or(run.Commit, o.Checkout.Commit)
	run.Project = cmp.Or(run.Project, projectIn(o.Checkout), machine+":"+o.Root)
	return o
}

func userName() string {
	u, err := user.Current()
	if err != nil {
		return "unknown"
	}
	return u.Username
}

// projectIn returns the name of the project in a checkout, or "" if that has no commit.
func projectIn(c gitrepo.Checkout) string {
	if c.Commit == "" || c.First == "" {
		return ""
	}
	return strings.TrimSuffix(c.First[:min(len(c.First), 16)]+"/"+c.Prefix, "/")
}
