package git

import (
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// safely stops git from prompting, running code from the repository, and
// writing unnecessarily. The ssh command overrides the repository's setting,
// so it starts from the user's or the system's.
// SUDO_UID would make git trust the invoking user's repositories
// (safe.directory in git-config(1)), so it is unexported, but kept for package
// link.
const safely = `ssh=$(GIT_DIR=/dev/null git config --get core.sshCommand 2>/dev/null) || ssh=ssh
case ${ssh%% *} in ssh|*/ssh) ssh="$ssh -o BatchMode=yes -o ConnectTimeout=30 -o ServerAliveInterval=15" ;; esac
export GIT_TERMINAL_PROMPT=0 GIT_SSH_COMMAND="$ssh"
by=${SUDO_UID-}
unset SUDO_UID SSH_ASKPASS GIT_ASKPASS
SUDO_UID=$by
safe='--no-optional-locks -c core.hooksPath=/dev/null -c core.fsmonitor=false -c core.askPass= -c advice.detachedHead=false -c gc.auto=0 -c maintenance.auto=false -c http.lowSpeedLimit=1 -c http.lowSpeedTime=60'
g() { git $safe "$@"; }
`

// as wraps an apply script to run as the user.
func (c Checkout) as(script sh.Script) sh.Script {
	return runas.User(c.User, "echo 'the user no longer exists' >&2; exit 1", safely+script)
}

// inRepository enters a repository and stops git from searching its parents.
func inRepository(p string) sh.Script {
	return safelink.Enter(p) + ` && GIT_CEILING_DIRECTORIES=$(cd -P .. && pwd -P) && export GIT_CEILING_DIRECTORIES || exit
`
}

// Probe prints the type of Path, the commit of the branch or tag, the current
// commit, whether the origin matches URL, and whether an update was
// interrupted. It lists up to ten each of modified files, untracked files that
// block restoring them, local commits that an update would leave behind, and
// submodules that differ. Those of submodules are included.
func (c Checkout) Probe() sh.Script {
	remote, tag := "r="+sh.Word(c.Version)+"\n", sh.Script("")
	if !c.pinned() {
		own := sh.Word("refs/tags/" + c.Version)
		tag = `
case $r in *"	"` + own + `*)
	t=$(g rev-parse --verify -q ` + own + `) || t=none
	case $r in *"$t	"` + own + `*) ;; *) echo untagged ;; esac ;;
esac`
		refs := sh.Script(sh.Quote("refs/heads/"+c.Version) + " " + sh.Quote("refs/tags/"+c.Version) + " " + sh.Quote("refs/tags/"+c.Version+"^{}"))
		remote = `if r=$(timeout 60 git $safe ls-remote ` + sh.Word(c.URL) + ` ` + refs + ` 2>&1); then
	if [ -n "$r" ]; then printf '%s\n' "$r" | sed 's/^/remote /'; fi
else
	printf '%s\n' "$r" | head -n 3 | sed 's/^/unreachable /'
fi
`
	}
	obstacles := `
case $r in *"$h"*) ;; *) ` + localCommits("") + ` ;; esac`
	if c.Force {
		obstacles = `
[ -z "$l" ] || g ls-files --killed | head -n 10 | sed 's/^/obstacle /'`
	}
	submodules := sh.Script("")
	if c.Submodules {
		// git may fail to list the submodules of a repository that is half updated.
		submodules = `
excused() { [ -n "$reached" ] || printf '%s\n' "$found" | grep -qx interrupted; }
found=$(g submodule -q foreach --recursive ` + sh.Word(string(c.inSubmodule())) + `) || excused || exit
l=$(g submodule status --recursive) || excused || exit
printf '%s\n' "$l" | sed -n 's/^[-+U]//p' | head -n 10 | sed 's/^/submodule /'
[ -z "$found" ] || printf '%s\n' "$found" | awk 'told[$1]++ < 10'`
	}
	return sh.Lines(
		sh.Subshell(safelink.Through(c.Path, file.Look(c.Path))),
		runas.User(c.User, "echo 'no user'", safely+`command -v git >/dev/null || { echo 'no git'; exit; }
`+remote+`if [ ! -d `+sh.Word(c.Path)+` ]; then exit; fi
if [ -L `+sh.Word(c.Path)+` ]; then `+safelink.Followed(sh.Word(c.Path))+` || exit 0; fi
`+inRepository(c.Path)+`if [ ! -d .git ] || [ -L .git ]; then
	l=$(ls -A) || exit
	if [ -n "$l" ]; then echo occupied; elif [ -O . ] || `+atomicwrite.MountedAt(c.Path)+`; then echo empty; else echo 'empty, of another owner'; fi
	exit
fi
h=$(g rev-parse --git-dir) || exit
echo repository
`+forRepository+`if [ "$(g config --get remote.origin.url)" = `+sh.Word(c.URL)+` ]; then echo 'origin same'; else echo 'origin other'; fi
if h=$(g rev-parse --verify -q HEAD); then echo "head $h"; elif [ ! -f `+marker+` ]; then exit 0; fi
l=$(g status --porcelain --untracked-files=no --ignore-submodules=all) || exit
`+findHalfDone+`[ -z "$l" ] || printf '%s\n' "$l" | head -n 10 | sed 's/^/dirty /'`+obstacles+tag+submodules),
	)
}

// localCommits returns a script that prints the commits that only HEAD leads to
// and that, by its reflog, were made here. One that was fetched by its hash has
// no ref either. where is expanded inside double quotes.
func localCommits(where sh.Script) sh.Script {
	return `
	loose=$(git $safe rev-list HEAD --not --branches --tags --remotes) || exit
	if [ -n "$loose" ]; then
		made=$(git $safe log -g --no-show-signature --format='%H %gs' HEAD) || exit
		for c in $(printf '%s\n' "$made" "$loose" | awk '
			NF == 1 { if ($1 in made && n++ < 10) print; next }
			$2 !~ /^(checkout|reset|clone):$/ && !/: [Ff]ast-forward$|\((start|finish|abort)\): / { made[$1] = 1 }'); do
			c=$(git $safe log -1 --no-show-signature --format='%h %s' "$c") && printf 'local %s\n' "$c` + where + `" || exit
		done
	fi`
}

// inSubmodule returns what is run in each submodule to print whether its update was interrupted, its
// changed files, the untracked ones that are in the way of restoring those, and local commits.
func (c Checkout) inSubmodule() sh.Script {
	var killed sh.Script
	local := `
if [ "$(git rev-parse HEAD)" != "$sha1" ]; then` + localCommits(" (in $displaypath)") + `
fi`
	if c.Force {
		local = ""
		killed = `
	l=$(git ls-files --killed) || exit
	[ -z "$l" ] || printf '%s\n' "$l" | while IFS= read -r f; do printf 'obstacle %s\n' "$displaypath/$f"; done`
	}
	return forSubmodule + `l=$(git status --porcelain --untracked-files=no --ignore-submodules=all) || exit
` + findHalfDone + `if [ -n "$l" ]; then
	printf '%s\n' "$l" | while IFS= read -r f; do
		name=${f#???}
		printf 'dirty %s%s\n' "${f%"$name"}" "$displaypath/$name"
	done` + killed + `
fi` + local
}

// state is the parsed probe output.
type state struct {
	path       string // the resolved path of the directory
	absent     bool
	lostMode   string            // of an empty directory that gets another owner
	refs       map[string]string // remote refs and their commits
	failed     []string          // errors from querying the remote
	origin     bool              // the origin matches URL
	head       string            // empty before the first commit
	untagged   bool              // Version is a tag that the repository lacks, or has elsewhere
	halfDone   bool              // an update was interrupted
	local      []string          // commits that an update would leave behind
	dirty      []string
	obstacles  []string // files that git does not track, in place of dirty ones
	submodules []string
}

func (c Checkout) parse(got string) (state, error) {
	s := state{refs: map[string]string{}}
	s.path, got = safelink.Cut(c.Path, got)
	head, rest, _ := strings.Cut(got, "\n")
	is, err := file.Seen(c.Path, head+"\n")
	switch {
	case err != nil:
		return s, err
	case head == "missing":
		return s, &file.MissingError{Directory: path.Dir(c.Path)}
	case is != "absent" && is != "directory":
		return s, &file.KindError{Path: c.Path, Is: "a " + is + ", not a directory"}
	}
	s.absent = is == "absent"
	for line := range strings.Lines(rest) {
		line = strings.TrimSuffix(line, "\n")
		word, value, _ := strings.Cut(line, " ")
		switch {
		case line == "no user":
			return s, &UnknownUserError{c.User}
		case line == "no git":
			return s, ErrNoGit
		case line == "occupied":
			return s, &file.KindError{Path: c.Path, Is: "a directory that is neither empty nor a repository"}
		case line == "empty":
			s.absent = true
		case line == "empty, of another owner":
			s.absent = true
			s.lostMode, _, _ = strings.Cut(strings.TrimPrefix(head, "directory "), " ")
		case line == "repository":
		case word == "remote":
			commit, ref, _ := strings.Cut(value, "\t")
			s.refs[ref] = commit
		case word == "unreachable":
			s.failed = append(s.failed, value)
		case word == "origin":
			s.origin = value == "same"
		case word == "head":
			s.head = value
		case line == "interrupted":
			s.halfDone = true
		case line == "untagged":
			s.untagged = true
		case word == "local":
			s.local = append(s.local, value)
		case word == "dirty":
			s.dirty = append(s.dirty, strings.TrimSpace(value))
		case word == "obstacle":
			s.obstacles = append(s.obstacles, value)
		case word == "submodule":
			s.submodules = append(s.submodules, value)
		default:
			return s, fmt.Errorf("probe of %s printed %q, want a repository status", c.Path, line)
		}
	}
	return s, nil
}

// wanted returns the ref to fetch and the commit to check out.
func (c Checkout) wanted(s state) (ref, commit string, err error) {
	if c.pinned() {
		return c.Version, c.Version, nil
	}
	branch, tag := "refs/heads/"+c.Version, "refs/tags/"+c.Version
	switch {
	case len(s.failed) > 0:
		return "", "", &RemoteError{c.URL, strings.Join(s.failed, "; ")}
	case s.refs[branch] != "" && s.refs[tag] != "":
		return "", "", &RemoteError{c.URL, fmt.Sprintf("%q is both a branch and a tag", c.Version)}
	case s.refs[branch] != "":
		ref, commit = branch, s.refs[branch]
	case s.refs[tag+"^{}"] != "":
		ref, commit = tag, s.refs[tag+"^{}"]
	default:
		ref, commit = tag, s.refs[tag]
	}
	if !commitForm().MatchString(commit) {
		return "", "", &RemoteError{c.URL, fmt.Sprintf("there is no branch or tag %q; for a commit, give the full hash", c.Version)}
	}
	return ref, commit, nil
}
