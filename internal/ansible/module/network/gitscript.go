package network

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// prepare defines g, which is git, and makes the paths absolute.
func (g checkout) prepare() sh.Script {
	s := login.Directory + "program=" + login.Word(g.Program) + `
g() { ` + login.Parsable + `"$program" "$@"; }
absolute() { case $1 in /* | '') printf %s "$1" ;; *) printf %s "$PWD/$1" ;; esac; }
` + g.address()
	for _, p := range [][2]string{{"dest", g.Dest}, {"gitdir", g.GitDir}, {"archive", g.Archive}, {"hrun_key", g.KeyFile}} {
		s += sh.Script(p[0]) + "=" + module.If(p[1] != "", "$(absolute "+login.Word(p[1])+")") + "\n"
	}
	options := g.SSHOptions + " -o BatchMode=yes"
	if g.KeyFile != "" {
		options += ` -i "$hrun_key" -o IdentitiesOnly=yes`
	}
	return s + module.If(g.Umask != "", sh.Cmd("umask", g.Umask)+"\n") +
		`ssh=${GIT_SSH_COMMAND:-${GIT_SSH:-$(g -C "$dest" config core.sshCommand 2>/dev/null || g config core.sshCommand 2>/dev/null || echo ssh)}}
export hrun_key GIT_TERMINAL_PROMPT=0 GIT_OPTIONAL_LOCKS=0 GIT_SSH_COMMAND="$ssh "` + sh.Word(options) + "\n"
}

// unfinished is the setting that a clone has until it is at its version, with its submodules.
const unfinished sh.Script = "hrun.unfinished"

// pinned reports whether the version can only be a commit.
func (g checkout) pinned() bool { return len(g.Version) >= 40 && abbreviated().MatchString(g.Version) }

// notAsked ends an offline probe.
const notAsked sh.Script = "echo 'unreachable it was not asked'; exit 0\n"

// Probe prints the lines that [parseRepository] reads. It asks the remote only about the
// references that matter, and not at all if the repository has the commit that is wanted.
func (g checkout) Probe() sh.Script {
	config, patterns := sh.Script(`-e "$dest/.git"`), sh.Cmd("refs/heads/"+g.Version, "refs/tags/"+g.Version, "refs/tags/"+g.Version+"^{}")
	if g.Version == "HEAD" {
		patterns = `HEAD 'refs/heads/*'`
	}
	if g.Bare {
		config, patterns = `-f "$dest/config"`, `HEAD 'refs/heads/*' 'refs/tags/*'`
	}
	// ssh adds a new host key to the first of these files, and a probe must not write.
	if strings.Contains(g.SSHOptions, "StrictHostKeyChecking") {
		g.SSHOptions += " -o 'UserKnownHostsFile=/dev/null ~/.ssh/known_hosts'"
	}
	g.SSHOptions += " -o UpdateHostKeys=no"
	return g.prepare() + `printf 'dest %s\n' "$dest"
command -v "$program" >/dev/null || { echo no-git; exit; }
[ ! -e "$gitdir" ] || echo gitdir-taken
exists= own= branch= empty=
if [ -n "$dest" ] && [ ` + config + ` ]; then
	cd "$dest" || exit
	at=$(g rev-parse --absolute-git-dir) || exit
	exists=yes
	echo repository
	if head=$(g rev-parse -q --verify HEAD); then echo "head $head"; fi
	unfinished=$(g config --local ` + unfinished + `) && echo unfinished
	[ -z "$unfinished" ] || [ -e "$at/index" ] || empty=yes
	if [ -z "$empty" ] && branch=$(g symbolic-ref -q HEAD); then echo "branch ${branch#refs/heads/}"; fi
` + module.If(g.GitDir != "", `	[ "$at" = "$(cd -P "$gitdir" 2>/dev/null && pwd)" ] || printf 'relocate\ngitdir %s\n' "$at"`+"\n") +
		module.If(g.Archive != "", `	[ -f "$archive" ] && [ "$(`+g.archive()+` | sha256sum)" = "$(sha256sum <"$archive")" ] || echo unarchived`+"\n") +
		module.If(!g.Update, `	[ -n "$unfinished" ] || exit 0`+"\n") +
		module.If(g.Offline && g.TrackSubmodules, notAsked) + g.probeUpdate() + `
elif [ -e "$dest" ] && [ -n "$(ls -A "$dest")" ]; then echo occupied
fi
` + module.If(g.pinned() && !g.Bare, `[ -z "$own" ] || exit 0`+"\n") + module.If(g.Offline, notAsked) +
		`refs=$(g ls-remote --symref -- "$repo" ` + patterns + ` 2>&1) || { printf '%s\n' "${refs:-git failed}" | sed '/^$/d; s/^/unreachable /'; exit 0; }
printf '%s\n' "$refs" | awk -F '\t' -v only=` + module.If(g.Version == "HEAD" && !g.Bare, `"${branch:-none}"`) + ` 'NF != 2 { next }
	/^ref: / && $2 == "HEAD" { first = substr($1, 6) }
	only == "" || $2 == "HEAD" || $2 == only || $2 == first { print "remote " $0 }'
` + module.If(g.Bare, `[ -z "$exists" ] || { g show-ref; echo; printf '%s\n' "$refs"; } |
	awk '!NF { theirs = 1 } !theirs { has[$2] = $1 } theirs && /\trefs\/[^^]*$/ && !/^ref: / && has[$2] != $1 { print "behind"; exit }'`)
}

// probeUpdate prints what an update would have to change, apart from the commit.
func (g checkout) probeUpdate() sh.Script {
	s := `	if own=$(g rev-parse -q --verify ` + sh.Word(g.Version+"^{commit}") + ` 2>/dev/null); then echo "local $own"; fi
	url=$(g config --get ` + sh.Word("remote."+g.Remote+".url") + `)
	plain() { set -- "${1#file://}"; set -- "${1%/}"; printf %s "${1%.git}"; }
	[ "$(plain "$url")" = "$(plain "$stored")" ] || echo moved
` + module.If(g.Verify, "	"+sh.Subshell(g.verify())+" >/dev/null 2>&1 || echo unverified\n")
	if g.Bare {
		return s
	}
	ignored := "untracked"
	if g.TrackSubmodules {
		ignored = "all"
	}
	return s + `	changes=$(g status --porcelain --untracked-files=no --ignore-submodules=` + sh.Script(ignored) + `) || exit
	[ -z "$changes" ] || [ -n "$empty" ] || echo dirty
` + module.If(g.Recursive, `	if [ -f .gitmodules ]; then
		if g submodule status --recursive | grep -q '^-'; then echo submodules; fi
`+module.If(g.TrackSubmodules, `		g submodule -q foreach 'b=$(git config -f "$toplevel/.gitmodules" "submodule.$name.branch")
			tip=$(git ls-remote origin "${b:+refs/heads/}${b:-HEAD}") || exit
			[ "${tip%%[!0-9a-f]*}" = "$(git rev-parse HEAD)" ] || echo submodules' || exit
`)+"	fi")
}

func (g checkout) archive() sh.Script {
	return sh.Cmd("g", "archive", "--format="+strings.TrimPrefix(archiveType().FindString(g.Archive), "."), "--prefix="+g.ArchivePrefix, "HEAD")
}

// verify fails unless the version has a good signature: that of the tag if it is annotated.
func (g checkout) verify() sh.Script {
	tag := sh.Word("refs/tags/" + g.Version)
	s := `if [ "$(g cat-file -t ` + tag + ` 2>/dev/null)" = tag ]; then set -- verify-tag --raw ` + tag + `; else set -- verify-commit --raw HEAD; fi
said=$(g "$@" 2>&1) || { printf '%s\n' "$said" ` + sh.Word("verify_commit found no valid signature on "+g.Version) + ` >&2; exit 1; }`
	if len(g.Signers) == 0 {
		return s
	}
	return s + `
signer=$(printf '%s\n' "$said" | awk '$2 == "VALIDSIG" { print $NF; exit }')
for allowed in ` + sh.Cmd(g.Signers[0], g.Signers[1:]...) + `; do [ "$signer" != "$allowed" ] || exit 0; done
echo "gpg_allowlist does not include the key $signer" >&2
exit 1`
}

// script brings the repository to the target, and prints its commit.
func (g checkout) script(r repository, t target) sh.Script {
	exists := r.has["repository"]
	moves := !exists || g.Update
	_, _, private := g.login()
	var steps []sh.Script
	if !exists {
		steps = append(steps, g.clone(t))
	}
	steps = append(steps, `cd "$dest"`, module.If(r.has["relocate"], `g init -q --separate-git-dir "$gitdir"`))
	if exists && g.Update {
		steps = append(steps,
			module.If(r.has["dirty"], "g reset -q --hard"),
			module.If(r.has["unfinished"], `rm -f "$(g rev-parse --git-dir)/index.lock"`),
			module.If(r.has["moved"] || private, sh.Group(sh.Cmd("g", "remote", "set-url", g.Remote)+` "$repo" 2>/dev/null || `+sh.Cmd("g", "remote", "add", g.Remote)+` "$repo"`)),
			g.fetch(t))
	}
	if moves && !g.Bare {
		if tracking := "refs/remotes/" + g.Remote + "/"; exists && t.branch != "" && t.branch == r.remoteBranch {
			steps = append(steps, sh.Cmd("g", "symbolic-ref", tracking+"HEAD", tracking+t.branch)) // the default branch may be new
		}
		steps = append(steps, g.switchTo(t), module.If(g.Recursive, `if [ -f .gitmodules ]; then g submodule -q sync --recursive && g submodule -q update --init --recursive`+
			module.If(g.TrackSubmodules, " --remote")+module.If(g.Force, " --force")+"; fi"))
	}
	steps = append(steps,
		module.If(moves && g.Verify, sh.Subshell(g.verify())),
		module.If(g.Archive != "", sh.Group(g.archive()+` >"$archive.hrun" && mv "$archive.hrun" "$archive" || { rm -f "$archive.hrun"; false; }`)))
	return g.prepare() + sh.Group(sh.Lines(steps...)) + " >&2\nstatus=$?\n" + module.If(moves && private, g.storeAddress()) +
		`[ $status = 0 ] || exit $status
` + module.If(!exists || r.has["unfinished"], "g config --local --remove-section hrun || exit\n") + "g rev-parse -q --verify HEAD || :"
}

func (g checkout) depth(t target) sh.Script {
	return module.If(g.shallow(t), " --depth "+sh.Script(strconv.Itoa(g.Depth)))
}

func (g checkout) clone(t target) sh.Script {
	s := "g -c advice.detachedHead=false clone -q -c " + unfinished + "=true" + g.depth(t) + module.If(g.SingleBranch, " --single-branch") +
		module.If(g.Reference != "", " --reference "+login.Word(g.Reference)) + module.If(g.GitDir != "", ` --separate-git-dir "$gitdir"`)
	// As in Ansible, a full clone also has the remote's default branch as a local one.
	if name := cmp.Or(t.branch, t.tag); name != "" && (g.SingleBranch || g.Depth > 0) {
		s += " --branch " + sh.Word(name)
	}
	s += module.If(g.Bare, " --bare") + module.If(!g.Bare, " --origin "+sh.Word(g.Remote)) + ` -- "$repo" "$dest"`
	return sh.Lines(s,
		module.If(g.Bare && g.Remote != "origin", `g -C "$dest" remote add `+sh.Word(g.Remote)+` "$repo"`),
		module.If(g.Refspec != "", `g -C "$dest" fetch -q`+g.depth(t)+" "+sh.Cmd(g.Remote, g.Refspec)))
}

// fetch names the branch, because a shallow clone's own refspec has only its first.
func (g checkout) fetch(t target) sh.Script {
	tracking, narrow := ":refs/remotes/"+g.Remote+"/", g.shallow(t) || g.SingleBranch
	var specs []string
	switch {
	case g.Bare:
		specs = []string{"+refs/heads/*:refs/heads/*", "+refs/tags/*:refs/tags/*"}
	case narrow && t.branch != "":
		specs = []string{"+refs/heads/" + t.branch + tracking + t.branch}
	case narrow && t.tag != "":
		specs = []string{"+refs/tags/" + t.tag + ":refs/tags/" + t.tag}
	case !narrow || g.Refspec == "":
		specs = []string{"+refs/heads/*" + tracking + "*"}
	}
	if g.Refspec != "" { // first, so that FETCH_HEAD means it
		specs = append([]string{g.Refspec}, specs...)
	}
	// With -q, git would not say why it rejects a reference.
	return "g fetch --no-recurse-submodules" + g.depth(t) + module.If(!narrow, " --tags") + module.If(g.Force, " --force") + " " + sh.Cmd(g.Remote, specs...)
}

func (g checkout) switchTo(t target) sh.Script {
	if t.branch != "" {
		return sh.Lines(
			sh.Cmd("g", "checkout", "-q", "--force", "--no-track", "-B", t.branch, "refs/remotes/"+g.Remote+"/"+t.branch, "--"),
			sh.Cmd("g", "config", "branch."+t.branch+".remote", g.Remote),
			sh.Cmd("g", "config", "branch."+t.branch+".merge", "refs/heads/"+t.branch))
	}
	commit := cmp.Or(t.commit, g.Version)
	if g.Version == "HEAD" && t.commit == "" { // the remote is empty
		return ""
	}
	// A commit may be older than a shallow clone reaches, or on no branch.
	return sh.Lines(
		module.If(g.pinned(), sh.Group(sh.Cmd("g", "cat-file", "-e", commit)+" 2>/dev/null || "+sh.Cmd("g", "fetch", "-q", g.Remote, commit)+" || :")),
		sh.Group(sh.Cmd("g", "checkout", "-q", "--force", "--detach", commit, "--")+" || { "+sh.Cmd("echo", "Failed to checkout "+g.Version)+"; false; }"))
}
