package keyfile

import (
	"strconv"

	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// CheckLinks defines check_links, which fails if an absolute path leads through a link by
// which a user would make root read or write something that is not that user's.
const CheckLinks sh.Script = `check_links() {
	link=$1
	while [ -n "$link" ]; do
		if [ -L "$link" ]; then
			by=$(stat -c %u "$link") || return
			if [ "$by" != 0 ] && [ "$by" != "$(id -u)" ] && [ "$by" != "$(stat -L -c %u "$link" 2>/dev/null)" ]; then
				printf '%s is a link to something that its owner does not own\n' "$link" >&2
				return 1
			fi
		fi
		link=${link%/*}
	done
}
`

// Generator makes a key pair on a host.
type Generator struct {
	Type       string
	Bits       int       // 0 means the default of ssh-keygen(1)
	Comment    sh.Script // a shell word
	Passphrase sh.Secret
	Prepare    sh.Script // runs on ./key and ./key.pub, before they are put in place
}

// staging is the directory in which the pair for $key is made. It lies beside the key, so that a
// rename puts the key in place, and it remains until then.
const staging sh.Script = `"${key%/*}/.${key##*/}.hrun"`

// HasKey succeeds if either half of the pair at $key exists, unless that is only what an
// interrupted [Generator.Script] has left.
const HasKey = `{ [ -e "$key" ] || { [ -e "$key.pub" ] && [ ! -d ` + staging + ` ]; }; }`

// Script writes the pair to $key and $public, which are absolute, for $owner if that is not
// empty. The private key comes last and with its attributes, so after a crash there is either
// the old one or the whole pair.
//
// Without a terminal, ssh-keygen(1) reads the passphrase from its input, out of sight of other users.
func (g Generator) Script() sh.Script {
	keygen := sh.Cmd("ssh-keygen", "-q", "-t", g.Type) + " -C " + g.Comment + " -f ./key"
	if g.Bits > 0 {
		keygen += " -b " + sh.Script(strconv.Itoa(g.Bits))
	}
	if phrase := g.Passphrase.Reveal() + "\n"; g.Passphrase.IsZero() {
		keygen = login.Start + keygen + " -N ''"
	} else {
		keygen = sh.Feed([]byte(phrase+phrase), "export DISPLAY= SSH_ASKPASS_REQUIRE=never; "+login.Start+"setsid "+keygen)
	}
	// The directory may be another user's, who could swap the stage until the shell is in it.
	return sh.Subshell(`stage=` + staging + `
if [ -d "$stage" ] && [ ! -L "$stage" ] && [ -O "$stage" ]; then :; else rm -rf "$stage" && mkdir -m 700 "$stage" || exit; fi
cd -P "${key%/*}/" && beside=${PWD%/} && cd -P "$stage" || exit
[ -O . ] && [ "$PWD" = "$beside/${stage##*/}" ] || { printf '%s has been replaced\n' "$stage" >&2; exit 1; }
chmod 700 . && rm -f key key.pub || exit
trap 'rm -f key key.pub; [ -e "$public" ] && [ ! -e "$key" ] || rmdir "$stage"' 0
trap 'exit 143' HUP TERM
` + keygen + ` >/dev/null || exit
[ -z "$owner" ] || chown "$owner" key key.pub || exit
` + sh.Lines(g.Prepare, atomicwrite.Sync+` key key.pub`, `mv -fT key.pub "$public"`, `mv -fT key "$key"`) + ` || exit
if ` + atomicwrite.SELinux + `; then restorecon "${key%/*}" "$key" "$public"; fi`)
}
