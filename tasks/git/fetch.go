package git

import (
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// clone stages the repository next to the path. The user owns it from the start
// and must be able to reach it, but others are kept out until it is complete. A
// mount point cannot be replaced, so it is filled in place. So is a directory
// whose group a new one could not get.
func (c Checkout) clone(ref, commit string) sh.Script {
	owner, own := sh.Script(""), sh.Script("")
	if c.User != "" {
		chown := "chown " + hosttask.LoginOwner(c.User)
		owner = chown + ` "./$n" && chmod 711 .`
		own = safelink.In(c.Path, sh.Group(`[ "$(stat -c %u .)" = "$(`+sh.Cmd("id", "-u", "--", c.User)+`)" ] || `+chown+" ."))
	}
	return "fill() " + c.as(`umask 022
cd "$work" && g init -q . || exit
`+c.setOrigin()+` || exit
`+c.fetch(ref, commit)) + `
if ` + atomicwrite.MountedAt(c.Path) + ` || ` + inOtherGroup(c.Path) + `; then
` + sh.Lines(own, "work="+sh.Word(c.Path), `export work`, `fill`) + `
else
` + atomicwrite.Directory(c.Path, `{ [ ! -d "./$n~" ] || rmdir "./$n~"; }`,
		`mkdir "./$n"`,
		owner,
		inherit,
		`work=$PWD/$n`,
		`export work`,
		`fill`,
		`chmod "$mode" "./$n"`,
	) + `
fi`
}

// inOtherGroup tests whether the current user is not root, and owns a directory without being in its group.
func inOtherGroup(dir string) sh.Script {
	d := sh.Word(dir)
	return `{ [ -O ` + d + ` ] && [ "$(id -u)" != 0 ] && case " $(id -G) " in *" $(stat -c %g ` + d + `) "*) false ;; esac; }`
}

// inherit sets $mode for the new directory. If that replaces one of the same owner, it gets its mode and
// group, and so do the files through a set-group-ID bit.
const inherit = `if [ -d "../$n" ] && [ ! -L "../$n" ] && [ "$(stat -c %u "../$n")" = "$(stat -c %u "./$n")" ]; then
	mode=$(stat -c %a "../$n") && chgrp "$(stat -c %g "../$n")" "./$n" && { [ ! -g "../$n" ] || chmod g+s "./$n"; }
else
	mode=755
fi`

func (c Checkout) setOrigin() sh.Script {
	address := sh.Word(c.URL)
	return `{ g config --replace-all remote.origin.url ` + address + ` && g config --replace-all remote.origin.fetch '+refs/heads/*:refs/remotes/origin/*'; }`
}

// fetch fetches and checks out the commit. If the server does not allow
// fetching by hash, it fetches all branches and tags.
//
// --force would make git checkout and git submodule update overwrite untracked
// files, so changes are discarded separately. git submodule update overwrites
// ignored files even without it, so it only handles new submodules.
func (c Checkout) fetch(ref, commit string) sh.Script {
	depth := sh.Script("")
	if c.Depth > 0 {
		depth = sh.Script(" --depth " + strconv.Itoa(c.Depth))
	}
	discard, discardInSubmodules := sh.Script(""), sh.Script("")
	if c.Force {
		discard = "g reset -q --hard &&\n"
		discardInSubmodules = "g submodule -q foreach --recursive " + sh.Word(discardInSubmodule) + " &&\n"
	}
	get := `get() { timeout ` + c.seconds() + ` git $safe fetch -q --no-recurse-submodules` + depth + ` ` + sh.Word(c.URL) + ` "$@" </dev/null; }
`
	spec := sh.Word("+" + ref + ":" + local(ref))
	if c.pinned() {
		spec = sh.Word(commit)
	}
	have := `g cat-file -e ` + sh.Word(commit+"^{commit}") + ` 2>/dev/null`
	fetched := have + ` || get ` + spec
	switch {
	case c.pinned():
		fetched += ` 2>/dev/null || get --tags '+refs/heads/*:refs/remotes/origin/*'`
	case local(ref) == ref:
		fetched = `get ` + spec // git describe needs the tag, not only its commit
	}
	checkout, submodules := sh.Script("g checkout -q --no-overwrite-ignore --detach "), sh.Script("")
	if c.Submodules {
		get += advance
		checkout = "advance "
		submodules = ` &&
` + discardInSubmodules + `g submodule -q sync && g submodule -q foreach --recursive ` + sh.Word(string(move())) + ` &&
strictly g submodule -q update --init --recursive`
	}
	return `umask 022
` + strictly + get + fetched + ` || exit
` + have + ` || { echo ` + sh.Word("commit "+commit+" is not in the repository, or no longer at "+c.Version) + ` >&2; exit 1; }
` + c.recovery() + discard + marked(sh.Word(commit), checkout+sh.Word(commit)) + submodules
}

// discardInSubmodule discards the changes in a submodule. One without an index was stopped in its first checkout, so
// HEAD is still the default branch, and the files of the wanted commit would count as untracked.
const discardInSubmodule = `if [ ! -e "$(git rev-parse --git-path index)" ] && git cat-file -e "$sha1^{commit}" 2>/dev/null; then
	git $safe checkout -q --force --detach "$sha1"
else
	git reset -q --hard
fi`

// retire defines "retire COMMIT", which removes the tracked files of the
// submodules that COMMIT lacks: git checkout leaves them. Their repositories
// stay under .git/modules. It prints the directory and the .git file of each,
// outermost first.
const retire = `retire() {
	gone=$(git $safe -c core.quotePath=false diff-tree -r --ignore-submodules=none --diff-filter=DT HEAD "$1") || return
	printf '%s\n' "$gone" | while IFS='	' read -r how p; do
		case $how in :160000*) ;; *) continue ;; esac
		[ ! -L "./$p" ] && [ -e "./$p/.git" ] || continue
		(
			cd "./$p" && printf '%s\t%s\n' "$PWD" "$([ -d .git ] || cat .git)" &&
			empty=$(git $safe hash-object -t tree /dev/null) && retire "$empty" &&
			git $safe read-tree -u --reset "$empty" && { [ -d .git ] || rm .git; }
		) </dev/null || exit
	done
}
`

// advance defines "advance COMMIT", which checks out COMMIT. Submodules are
// retired first, because files may take their place, and restored if git refuses.
const advance = retire + `advance() {
	retired=
	{ ! git $safe rev-parse --verify -q HEAD >/dev/null || retired=$(retire "$1"); } &&
	git $safe checkout -q --no-overwrite-ignore --detach "$1" && return
	failure=$?
	printf '%s\n' "$retired" | while IFS='	' read -r p gitfile; do
		[ -z "$p" ] || (cd "$p" && { [ -e .git ] || printf '%s\n' "$gitfile" >.git; } && git $safe read-tree -u --reset HEAD) </dev/null
	done
	return $failure
}
`

// move runs in each submodule to check out its commit before git recurses.
func move() sh.Script {
	return forSubmodule + strictly + advance + forUpdate + `[ "$base" = "$sha1" ] || {
	{ git cat-file -e "$sha1^{commit}" 2>/dev/null || git fetch -q; } &&
	{ git cat-file -e "$sha1^{commit}" 2>/dev/null || git fetch -q origin "$sha1"; } || exit
` + marked(`"$sha1"`, `advance "$sha1"`) + `
} && git submodule -q sync`
}

// local maps a remote ref to its local name.
func local(ref string) string {
	const heads = "refs/heads/"
	if len(ref) > len(heads) && ref[:len(heads)] == heads {
		return "refs/remotes/origin/" + ref[len(heads):]
	}
	return ref
}

// seconds returns the timeout in seconds, rounded up.
func (c Checkout) seconds() sh.Script {
	bound := c.Within
	if bound == 0 {
		bound = 10 * time.Minute
	}
	return sh.Script(strconv.FormatInt(int64((bound+time.Second-1)/time.Second), 10))
}
