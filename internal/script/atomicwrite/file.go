package atomicwrite

import (
	"path"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/script/checksum"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// File is the atomic replacement of a regular file, for Go tasks and modules alike. The new file
// inherits the mode, owner, ACL, extended attributes and SELinux label of the file it replaces.
// If the path is new, the file is labeled according to the policy.
type File struct {
	// Path is absolute and clean, and only trusted links may lead to it. Word takes its place
	// if only the host knows the absolute path. It is a shell word, and any link may lead to it.
	Path string
	Word sh.Script

	Fill  sh.Script // writes the content to "./$n"
	Check sh.Script // fails unless "./$n" is complete

	// Mode is octal. If it is empty, the old one is kept, and a new file gets the one that the
	// umask or the default ACL of its directory allows.
	Mode  string
	Owner string // as for chown(1); empty keeps the old one, if there is one

	Inherit Inheritance

	// NoDefaultACL keeps a new file from getting the default ACL of its directory, if that is on the
	// file system of the login's home. Ansible writes files there, and renames them.
	NoDefaultACL bool

	Adjust sh.Script // makes further changes to the attributes of "./$n"
	Verify sh.Script // runs in a subshell, and must accept the file "$candidate"
	Last   sh.Script // runs just before the rename

	OverLink bool // the path is now a symbolic link

	// ThroughLink has a file that replaces a symbolic link inherit from the link's target. It is
	// for [WhatIsAllowed].
	ThroughLink bool
}

// Inheritance says what a [File] takes from the one that it replaces.
type Inheritance int

const (
	// Everything fails if the owner cannot be kept, unless the file gets another one.
	Everything Inheritance = iota

	// WhatIsAllowed is like Everything, but a user other than root may end up as the owner.
	WhatIsAllowed

	// OwnerAndLabel is for secrets, for which the old mode and ACL may be too permissive.
	OwnerAndLabel

	// Nothing treats the path as new.
	Nothing
)

// replacing succeeds if there is a file to inherit from.
const replacing sh.Script = `[ -f "../$n" ] && [ ! -L "../$n" ]`

// inherits is [replacing] for all attributes but the label.
func (f File) inherits() sh.Script {
	if f.ThroughLink {
		return `[ -f "../$n" ]`
	}
	return replacing
}

// Script writes the candidate, sets its attributes, verifies it, and renames it. On any failure,
// the old file is kept and the candidate is removed.
func (f File) Script() sh.Script {
	steps := []sh.Script{
		f.noteDefaultACL(), f.create(), f.Fill, f.dropDefaultACL(), f.inherit(), f.Check, f.chown(), f.chmod(), f.label(), f.Adjust,
		f.verify(), syncCandidate, f.Last, f.unlink(),
	}
	var remember sh.Script
	if f.Mode == "" {
		remember = "mask=$(umask)\n"
	}
	if f.Word == "" {
		return beside(remember+"n="+sh.Word(path.Base(f.Path))+"\n"+Enter(path.Dir(f.Path), ""), "", append(steps, Rename)...)
	}
	start := remember + "n=" + f.Word + "\numask 077\n" + `cd -P "${n%/*}/" && d=$PWD n=${n##*/} || exit` + "\n" + private("")
	return beside(start, "", append(steps, Rename)...)
}

// Rename is the last step of [Beside] for a file or a link. It syncs the directory, so that the
// rename survives a crash.
//
// A file that is a mount point, such as /etc/hosts in many containers, cannot be replaced. It is
// written in place, so a crash may leave it incomplete. printf(1) undoes the escapes of
// proc_pid_mountinfo(5).
const Rename sh.Script = `{ mv -fT "./$n" "../$n" 2>/dev/null || if [ -f "../$n" ] && (while read -r _ _ _ _ at _; do
	case $at in *\\*) at=$(printf %b "$(printf '%s\n' "$at" | sed 's/\\/\\0/g')") ;; esac
	[ "$at" != "${d%/}/$n" ] || exit 0
done </proc/self/mountinfo; exit 1); then
	cat "./$n" >"../$n" && chown "$(stat -c %u:%g "./$n")" "../$n" && chmod "$(stat -c %a "./$n")" "../$n"
else
	mv -fT "./$n" "../$n"
fi; } &&
` + syncParent

// inherit copies the old file's attributes to the candidate. That must be filled first: the mode
// may forbid writing, and a write clears capabilities and set-id bits. If cp(1) cannot copy
// attributes alone, as in busybox, only owner and mode are kept.
func (f File) inherit() sh.Script {
	stat := sh.Script("stat -c")
	if f.ThroughLink {
		stat = "stat -Lc"
	}
	owner, mode := `chown "$(`+stat+` %u:%g "../$n")" "./$n"`, `chmod "$(`+stat+` %a "../$n")" "./$n"`
	switch {
	case f.Inherit == Nothing, f.Inherit == OwnerAndLabel && f.Owner != "":
		return ""
	case f.Inherit == OwnerAndLabel:
		return `if ` + f.inherits() + `; then ` + owner + `; fi`
	}
	var instead, kept sh.Script
	if f.Owner == "" || f.Inherit == WhatIsAllowed {
		instead = owner + " 2>/dev/null || :; "
	}
	if f.Owner == "" && f.Inherit == Everything {
		kept = sameOwner
	}
	switch {
	case f.Mode != "":
	case f.Inherit == WhatIsAllowed: // without the owner, set-id bits would grant another account's rights
		instead = `if ` + owner + ` 2>/dev/null; then ` + mode + `; else ` + mode + ` && chmod ug-s "./$n"; fi; `
	default:
		instead += mode + "; "
	}
	const all = `cp --attributes-only --preserve=all --no-preserve=timestamps "../$n" "./$n" 2>/dev/null`
	return `if ` + f.inherits() + `; then
	` + sh.Lines(`{ `+all+` && copied=yes || { copied=; `+instead+`}; }`, kept) + `
fi`
}

// sameOwner fails unless the candidate has the old file's owner. cp(1) ignores a failed chown(2)
// unless it runs as root, who owns "/".
const sameOwner sh.Script = `	{ { [ -n "$copied" ] && [ -O / ]; } 2>/dev/null ||
	[ "$(stat -c %u:%g "./$n")" = "$(stat -c %u:%g "../$n")" ] || {
		printf '%s belongs to %s, and replacing it as %s would change that: run as its owner or as root\n' \
			"${d%/}/$n" "$(stat -c %U:%G "../$n")" "$(id -un)" >&2
		exit 1
	}; }`

// chown spares a file that has inherited the owner from [WhatIsAllowed]: chown(2) would clear its
// set-id bits and capabilities.
func (f File) chown() sh.Script {
	if f.Owner == "" {
		return ""
	}
	chown := sh.Cmd("chown", f.Owner) + ` "./$n"`
	if f.Inherit != WhatIsAllowed {
		return chown
	}
	formats := strings.SplitN(f.Owner, ":", 2)
	for i, name := range formats {
		if _, err := strconv.Atoi(name); err == nil {
			formats[i] = "%" + "ug"[i:i+1]
		} else if name != "" {
			formats[i] = "%" + "UG"[i:i+1]
		}
	}
	return `{ [ "$(` + sh.Cmd("stat", "-c", strings.Join(formats, ":")) + ` "./$n")" = ` + sh.Word(f.Owner) + ` ] || ` + chown + `; }`
}

// create leaves the mode of a new file to the kernel, which knows the directory's default ACL.
func (f File) create() sh.Script {
	if f.Mode != "" || f.NoDefaultACL {
		return ""
	}
	return f.ifNew(`(umask "$mask" && true >"./$n")`)
}

func (f File) chmod() sh.Script {
	switch {
	case f.Mode != "":
		return sh.Cmd("chmod", f.Mode) + ` "./$n"`
	case f.NoDefaultACL:
		return f.ifNew(`chmod "$(printf %o $((0666 & ~$mask)))" "./$n"`)
	}
	return ""
}

// ifNew runs a command unless the file inherits from an old one.
func (f File) ifNew(command sh.Script) sh.Script {
	if f.Inherit == Nothing {
		return command
	}
	return `{ ` + f.inherits() + ` || ` + command + `; }`
}

func (f File) label() sh.Script {
	if f.Inherit == Nothing {
		return Label("file")
	}
	return whenLabeling(labelFile)
}

// unlink removes a link to a directory, which the mv of busybox would refuse to replace. Any other
// link goes with the rename.
func (f File) unlink() sh.Script {
	if !f.OverLink {
		return ""
	}
	return `if [ -d "../$n" ]; then rm "../$n"; fi`
}

// verify runs the verifier on "./$n". Programs such as nginx resolve names relative to the file,
// so it temporarily links the other files of "$d" next to it.
func (f File) verify() sh.Script {
	if f.Verify == "" {
		return ""
	}
	return `(
candidate=$PWD/$n
set -- "$d"/*
if [ -e "$1" ] || [ -L "$1" ]; then ln -s "$@" . 2>/dev/null; fi
trap 'cd "${candidate%/*}" && find . ! -name . -prune -type l -exec rm -f {} +' EXIT
` + f.Verify + `
)`
}

// Preview verifies a text in a temporary directory, for check mode. It passes if the verifier is
// not installed yet. The file must have a Path.
func (f File) Preview(text string) sh.Script {
	if f.Verify == "" {
		return ""
	}
	var chmod sh.Script
	if f.Mode != "" {
		chmod = f.chmod()
	}
	return `(
umask 077
t=$(mktemp -d) || exit
` + Trapped(`rm -rf "$t"`) + `n=` + sh.Word(path.Base(f.Path)) + ` d=` + sh.Word(path.Dir(f.Path)) + `
` + sh.Lines(`cd "$t"`, Text(text), chmod, f.verify()) + `
rc=$?
case $rc in 126|127) echo 'not verified: the verifier cannot be run yet' ;; *) exit $rc ;; esac
)`
}

// Text returns the [File.Fill] for a text. The shell writes it without starting a process. If that
// fails, cat(1) tries again, because it says why.
func Text(text string) sh.Script {
	const write = `cat >"./$n"`
	if !utf8.ValidString(text) || strings.Contains(text, "\x00") {
		return sh.Feed([]byte(text), write)
	}
	return `{ hrun_text=` + sh.Word(text) + `
printf %s "$hrun_text" 2>/dev/null >"./$n" || printf %s "$hrun_text" | ` + write + `; }`
}

// Uploaded is the [File.Fill] for the upload of a step.
const Uploaded sh.Script = `cat "$hrun_upload" >"./$n"`

// Complete returns the [File.Check] for a SHA-256 digest. It detects a failed writer, which a
// pipe would hide. The size in bytes only chooses the program.
func Complete(digest string, size int64) sh.Script {
	return hasDigest(checksum.Command("sha256", sh.Script(`"./$n"`), size), digest)
}

// hasDigest exits unless the output of a command starts with the digest.
func hasDigest(command sh.Script, digest string) sh.Script {
	return `case $(` + command + `) in ` + sh.Script(digest) + `*) ;; *) echo 'incomplete write' >&2; exit 1 ;; esac`
}
