package recordscript

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// gitTimeout limits the questions to git, whose answers the record can do without.
const gitTimeout = 10 * time.Second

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
	commit, project := inRepository(ctx, o.Root)
	run.Commit = cmp.Or(run.Commit, commit)
	run.Project = cmp.Or(run.Project, project, machine+":"+o.Root)
	return o
}

func userName() string {
	u, err := user.Current()
	if err != nil {
		return "unknown"
	}
	return u.Username
}

// inRepository returns the commit that a directory has checked out and the name of its project, or nothing.
func inRepository(ctx context.Context, dir string) (commit, project string) {
	if _, found := paths.Repository(dir); !found {
		return "", ""
	}
	ctx, cancel := context.WithTimeout(ctx, gitTimeout)
	defer cancel()
	git := func(args ...string) string {
		out, err := exec.CommandContext(ctx, "git", append([]string{"-C", dir}, args...)...).Output()
		if err != nil {
			return ""
		}
		return strings.TrimSuffix(string(out), "\n")
	}
	commit, prefix, _ := strings.Cut(git("rev-parse", "HEAD", "--show-prefix"), "\n")
	first := git("rev-list", "--max-parents=0", "--first-parent", "HEAD")
	if commit == "" || first == "" {
		return commit, ""
	}
	return commit, strings.TrimSuffix(first[:min(len(first), 16)]+"/"+prefix, "/")
}
