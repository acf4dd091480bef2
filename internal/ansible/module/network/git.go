package network

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hosttask/transfer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
)

// checkout is the task of git. Unlike git.Checkout, it does what roles expect of Ansible: it
// clones, stays on a branch, and resets that to the remote's.
type checkout struct {
	Repo, Dest, Version, Remote, Refspec, Reference string
	Depth                                           int
	Force, Clone, Update, Bare, SingleBranch        bool
	Recursive, TrackSubmodules                      bool
	GitDir, Umask, Program                          string
	Archive, ArchivePrefix                          string
	SSHOptions, KeyFile                             string
	Verify                                          bool
	Signers                                         []string // fingerprints; empty allows any

	Offline bool // the probe does not ask the remote, and reports it as unreachable if that matters
}

var (
	abbreviated = lazyregexp.New(`^[0-9a-f]{4,64}$`)
	revision    = lazyregexp.New(`^HEAD$|(^|-g)[0-9a-f]{4,}$|[/~^@]`) // may be more than a branch or a tag
	octal       = lazyregexp.New(`^[0-7]{1,4}$`)
	archiveType = lazyregexp.New(`\.(zip|tar|tar\.gz|tgz)$`)
)

func readCheckout(c *module.Call) checkout {
	c.Require("repo")
	c.Exclusive("accept_hostkey", "accept_newhostkey")
	g := checkout{
		Repo: c.String("repo"), Dest: c.String("dest"), Version: cmp.Or(c.String("version"), "HEAD"), Remote: cmp.Or(c.String("remote"), "origin"),
		Refspec: c.String("refspec"), Reference: c.String("reference"), Depth: c.Int("depth", 0),
		Force: c.Bool("force", false), Clone: c.Bool("clone", true), Update: c.Bool("update", true), Bare: c.Bool("bare", false),
		SingleBranch: c.Bool("single_branch", false), Recursive: c.Bool("recursive", true), TrackSubmodules: c.Bool("track_submodules", false),
		GitDir: c.String("separate_git_dir"), Umask: c.String("umask"), Program: cmp.Or(c.String("executable"), "git"),
		Archive: c.String("archive"), ArchivePrefix: c.String("archive_prefix"), SSHOptions: c.String("ssh_opts"), KeyFile: c.String("key_file"),
		Verify: c.Bool("verify_commit", false), Signers: c.Strings("gpg_allowlist"),
	}
	switch {
	case c.Bool("accept_hostkey", false):
		g.SSHOptions += " -o StrictHostKeyChecking=no"
	case c.Bool("accept_newhostkey", false):
		g.SSHOptions += " -o StrictHostKeyChecking=accept-new"
	}
	if strings.HasPrefix(g.Repo, "/") { // git ignores the depth for a plain path
		g.Repo = "file://" + g.Repo
	}
	web.Conceal(c, g.Repo)
	_, quoted := c.Value("umask").(string)
	switch {
	case g.Dest == "" && g.Clone:
		c.Invalid("dest is required, except with clone=false")
	case c.Has("umask") && (!quoted || !octal().MatchString(g.Umask)):
		c.Invalid("umask takes octal digits in quotes, such as '022'")
	case g.Bare && g.GitDir != "":
		c.Invalid("parameters are mutually exclusive: separate_git_dir|bare")
	case g.Archive == "" && g.ArchivePrefix != "":
		c.Invalid("archive_prefix needs archive")
	case g.Archive != "" && !archiveType().MatchString(g.Archive):
		c.Invalid("archive must end in .zip, .tar, .tar.gz or .tgz")
	case slices.ContainsFunc([]string{g.Repo, g.Version, g.Remote, g.Refspec}, func(s string) bool { return strings.HasPrefix(s, "-") || strings.Contains(s, "\n") }):
		c.Invalid("repo, version, remote and refspec must each be one line that does not begin with a hyphen")
	}
	return g
}

func git(c *module.Call) (module.Result, error) {
	g := readCheckout(c)
	o, err := c.Do(g)
	r := parseRepository(o.Before)
	g = g.resuming(r)
	result := module.Result{"before": nil}
	if r.head != "" {
		result["before"] = r.head
	}
	if err != nil {
		result["changed"] = false
		return result, err
	}
	after := g.target(r).commit
	if !o.Planned && o.Changed {
		after = strings.TrimSpace(o.Stdout)
	}
	if after != "" {
		result["after"] = after
	}
	updates := r.has["repository"] && g.Update
	if updates {
		result["remote_url_changed"] = r.has["moved"]
	}
	if updates && r.has["dirty"] {
		result["msg"] = "Local modifications exist in " + g.Dest + "; set force to true to discard them"
	}
	if r.has["relocate"] {
		result["git_dir_before"], result["git_dir_now"] = r.gitDir, g.GitDir
	}
	if r.has["submodules"] {
		result["submodules_changed"] = true
	}
	// Fetching, or changing to another branch at the same commit, does not count.
	result["changed"] = after != r.head || r.has["relocate"] || r.has["unarchived"] || r.has["unfinished"] ||
		updates && (r.has["dirty"] || r.has["moved"] || r.has["submodules"])
	return result, nil
}

// repository is the output of a checkout's probe.
type repository struct {
	has                         map[string]bool   // the lines that are one word
	refs                        map[string]string // of the remote, with tags resolved to commits
	head, branch, local, gitDir string            // local is what the version means in the repository
	dest                        string            // absolute
	remoteBranch                string            // where the remote's HEAD points
	errors                      []string          // of asking the remote
}

func parseRepository(got string) repository {
	r := repository{has: map[string]bool{}, refs: map[string]string{}}
	for line := range strings.Lines(got) {
		word, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		switch word {
		case "remote":
			commit, ref, _ := strings.Cut(value, "\t")
			if branch, ok := strings.CutPrefix(commit, "ref: refs/heads/"); !ok {
				r.refs[strings.TrimSuffix(ref, "^{}")] = commit // a tag's commit follows the tag
			} else if ref == "HEAD" {
				r.remoteBranch = branch
			}
		case "unreachable":
			r.errors = append(r.errors, value)
		case "dest":
			r.dest = value
		case "head":
			r.head = value
		case "branch":
			r.branch = value
		case "local":
			r.local = value
		case "gitdir":
			r.gitDir = value
		default:
			r.has[word] = true
		}
	}
	return r
}

// resuming returns the checkout that also finishes a clone, if an earlier run has not.
func (g checkout) resuming(r repository) checkout {
	g.Update = g.Update || r.has["unfinished"]
	return g
}

// target is what a version means.
type target struct {
	branch, tag string // at most one is set
	commit      string // empty if only a fetch can tell
}

// target follows Ansible: HEAD is the branch that is checked out, or else the remote's default.
func (g checkout) target(r repository) target {
	branches := []string{g.Version}
	if g.Version == "HEAD" {
		branches = []string{r.branch, r.remoteBranch}
	}
	if r.has["repository"] && !g.Update {
		return target{commit: r.head}
	}
	for _, branch := range branches {
		if commit := r.refs["refs/heads/"+branch]; commit != "" {
			return target{branch: branch, commit: commit}
		}
	}
	switch tag := r.refs["refs/tags/"+g.Version]; {
	case tag != "":
		return target{tag: g.Version, commit: tag}
	case !abbreviated().MatchString(g.Version):
		return target{commit: r.refs[g.Version]}
	case r.local == "" && len(g.Version) >= 40:
		return target{commit: g.Version}
	}
	return target{commit: r.local}
}

func (g checkout) String() string { return strings.TrimSpace("git " + g.Dest) }

func (g checkout) Outbound() bool { return !g.Offline }

// Similar returns the checkout that can be probed ahead of time. That is enough for one that is
// at its commit, or is not to be updated.
func (g checkout) Similar() tasks.Task {
	g.Offline = true
	return g
}

func (g checkout) Sample() (before, after string) {
	commit := strings.Repeat("0", 40)
	before = "remote " + commit + "\trefs/heads/" + g.Version + "\n"
	return before, before + "repository\nhead " + commit + "\nbranch " + g.Version + "\n"
}

func (g checkout) Plan(got string) (c tasks.Change, err error) {
	r := parseRepository(got)
	g = g.resuming(r)
	t, exists := g.target(r), r.has["repository"]
	step := tasks.Step{Op: tasks.Update, Field: "commit", Was: cmp.Or(r.head, "none"), Want: cmp.Or(t.commit, g.Version), Do: g.script(r, t)}
	switch {
	case r.has["no-git"]:
		return c, fmt.Errorf("cannot find the program %s", g.Program)
	case len(r.errors) > 0:
		return c, fmt.Errorf("cannot read the remote repository: %s", strings.Join(r.errors, "; "))
	case !exists && !g.Clone:
		return tasks.Change{Tentative: "a planned change may create or alter the repository"}, nil
	case r.has["occupied"]:
		return c, fmt.Errorf("destination path '%s' already exists and is not an empty directory", g.Dest)
	case r.has["gitdir-taken"] && (!exists || r.has["relocate"]):
		return c, fmt.Errorf("separate_git_dir %s already exists", g.GitDir)
	case g.Update && r.has["dirty"] && !g.Force:
		return c, fmt.Errorf("%s exist in %s; set force to true to discard them", "Local modifications", g.Dest)
	case t.commit == "" && r.local == "" && g.Refspec == "" && (!exists || g.Update) && !revision().MatchString(g.Version):
		return c, fmt.Errorf("%s %s: the remote has no such branch or tag", "Failed to checkout", g.Version)
	case !exists:
		step.Op, step.Was, step.Summary = tasks.Create, "absent", tasks.Summary{Planned: "would clone", Done: "cloned"}
	case g.Update && !g.Bare && t.commit != r.head:
	default:
		step.Field, step.Was, step.Want = g.difference(r, t)
		if step.Field == "" {
			return c, nil
		}
	}
	c = transfer.Unverified(step)
	if g.Depth > 0 && !g.shallow(t) {
		c.Warning = warning.PlaybookTask.Label("git ignores depth for a version that is neither a branch nor a tag, unless refspec is given")
	}
	return c, nil
}

// difference returns the first thing to do in a repository that is at the right commit.
func (g checkout) difference(r repository, t target) (field, was, want string) {
	switch {
	case r.has["unfinished"]:
		return "clone", "unfinished", "complete"
	case r.has["relocate"]:
		return "git directory", r.gitDir, g.GitDir
	case r.has["unarchived"]:
		return "archive", "missing or outdated", g.Archive
	case !g.Update:
	case r.has["moved"]:
		return "remote " + g.Remote, "another address", "that of repo"
	case r.has["dirty"]:
		return "files", "modified", "as in the commit"
	case r.has["submodules"]:
		return "submodules", "missing or outdated", "up to date"
	case r.has["behind"]:
		return "references", "outdated", "fetched"
	case t.tag != "" && r.local != t.commit:
		return "tag", "not fetched", t.tag
	case r.has["unverified"]:
		return "signature", "not valid", "valid"
	case !g.Bare && t.branch != r.branch:
		return "branch", cmp.Or(r.branch, "none"), cmp.Or(t.branch, "none")
	}
	return "", "", ""
}

func (g checkout) shallow(t target) bool {
	return g.Depth > 0 && (g.Version == "HEAD" || g.Refspec != "" || t.branch != "" || t.tag != "")
}
