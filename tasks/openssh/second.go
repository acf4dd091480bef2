package openssh

import (
	"strconv"

	"github.com/hrun-dev/hrun/tasks/internal/marked"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// By default, ssh and sshd also read authorized_keys2 and known_hosts2. The
// tasks never add to these files, but remove unwanted keys from them too.
//
// second prefixes that file's lines at the start of the probe output.
const second = "second "

// linked prefixes the target of the system-wide second file if it is a link,
// which is not followed.
const linked = "linked "

// printSecond returns a script that prints the file if it is readable and not a
// link to the first.
func printSecond(path sh.Script) sh.Script {
	return `q=` + path + `
if [ -f "$q" ] && [ -r "$q" ]; then
	[ "$(stat -L -c %s "$q")" -le ` + sh.Script(strconv.Itoa(editable)) + ` ] || { echo "$q is larger than 1 MiB" >&2; exit 1; }
	l=$(readlink "$q") || l=
	if [ "${l##*/}2" != "${q##*/}" ]; then ` + marked.Print(second, `"$q"`) + ` || exit; fi
fi
`
}
