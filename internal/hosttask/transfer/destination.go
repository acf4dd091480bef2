package transfer

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Destination is where a response is saved.
type Destination struct {
	Path string // a file, or a directory
	fileattr.Attributes
	Backup bool
}

// Locate sets $dest to the file. In a directory, that is a guess until "rename" takes the
// name from a response, and $into is set.
func (d Destination) Locate(r web.Request) sh.Script {
	return "dest=" + login.Word(d.Path) + ` into=
case $dest in /*) ;; *) dest=${PWD%/}/$dest ;; esac
if [ -d "$dest" ]; then into=${dest%/}/; dest=${into}` + sh.Word(r.FileName()) + `; fi
rename() {
	[ -n "$into" ] || return 0
	name=$(header content-disposition | sed -n -e 's/.*[; ]filename="\([^"]*\)".*/\1/p' -e t -e 's/.*[; ]filename=\([^; ]*\).*/\1/p')
	[ -n "$name" ] || { name=${url%%[?#]*}/; name=/${name#*://*/}; name=${name%/}; }
	case ${name##*/} in '' | . | ..) name=index.html ;; esac
	dest=$into${name##*/}
}
digest() {
	h=$(case $1 in (sha3_*) openssl dgst -r "-sha3-${1#*_}" ;; (*) "$1sum" ;; esac <"$2") && echo "${h%% *}"
}
`
}

// Save replaces $dest with $t/body unless they are the same, and reports that. The file has
// its owner and mode before it appears.
func (d Destination) Save() sh.Script {
	file := atomicwrite.File{
		Word: `"$dest"`, Owner: d.Owners(), Inherit: atomicwrite.WhatIsAllowed, ThroughLink: true, NoDefaultACL: true,
		// A body from elsewhere would not get the directory's group.
		Fill: `if [ "${body%/*}/.." -ef .. ]; then mv "$body" "./$n"; else cat "$body" >"./$n"; fi`,
	}
	// A symbolic mode is applied to an old file later, since a second time may change it again.
	if mode := d.Mode.ForChmod(); strings.Trim(mode, "01234567") == "" {
		file.Mode = mode
	} else {
		file.Adjust = `{ [ -f "../$n" ] || (umask "$mask" && ` + sh.Cmd("chmod", "--", mode) + ` "./$n"); }`
	}
	return `new=$(digest sha1 "$t/body") old= || exit
[ ! -f "$dest" ] || old=$(digest sha1 "$dest") || exit
printf 'dest %s\nsrc %s\nnew %s\nold %s\nsize %s\nmd5 %s\n' "$dest" "$t/body" "$new" "$old" $(wc -c <"$t/body") "$(digest md5 "$t/body" 2>/dev/null)"
if [ "$new" != "$old" ]; then
	[ -d "${dest%/*}/" ] && [ -w "${dest%/*}/" ] ||
		{ printf 'Could not replace %s: its directory is missing or not writable\n' "$dest" >&2; exit 1; }
	case $t in /*) body=$t/body ;; *) body=$PWD/$t/body ;; esac
` + hosttask.If(d.Backup, `	if [ -f "$dest" ]; then `+atomicwrite.BackUp(`"$dest"`)+` && printf 'backup %s\n' "$backup" || exit; fi
`) + file.Script() + ` || exit
fi
`
}

// Leaves reports whether a response has left a file as it was, with the right attributes. That
// saves a round trip.
func (d Destination) Leaves(f hostfile.File, r web.Response) bool {
	if r.Fields["dest"] != f.Path || r.Fields["new"] != r.Fields["old"] || !f.Final.Exists() {
		return false
	}
	c, _ := d.Plan(f)
	return c.Empty()
}
