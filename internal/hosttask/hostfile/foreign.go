package hostfile

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// RefuseForeignLinks, before a probe, makes its looks fail at a link that they would only report.
const RefuseForeignLinks sh.Script = "hrun_refuse_links=yes\n"

// vet defines the function of that name. It reports the links of other users that an absolute path
// leads through or ends in, also if they dangle.
const vet = `vet() { hops=0; way "$1"; }
way() {
[ -n "$1" ] || return 0
way "${1%/*}"
[ -L "$1" ] && [ $((hops += 1)) -le 40 ] || return 0
case $(stat -c %u "$1") in ` + safelink.Trusted + `) ;; *) foreign "$1" ;; esac
q=$(readlink "$1")
case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
}
foreign() {
oneline "$1"
q=$(stat -c %U "$1")
[ -z "${hrun_refuse_links-}" ] || {
printf '%s is a link that %s owns, and hrun_refuse_foreign_links forbids following it\n' "$1" "$q" >&2; exit 2; }
printf 'foreign %s:%s\n' "$q" "$1"
}
`

// VetBelow follows a look at a directory, and reports a link of another user that leads out of it.
// It needs find(1).
const VetBelow sh.Script = `strange() { find "$p" -type l ! -user 0 ! -user "${SUDO_UID:-0}" ! -user "$(id -u)" "$@" 2>/dev/null; }
outside() { while IFS= read -r q; do case $q/ in "$p"/*) ;; *) return 0 ;; esac; done; return 1; }
if strange -exec realpath {} + | outside; then
	x=$(strange | while IFS= read -r x; do if realpath "$x" 2>/dev/null | outside; then printf %s "$x"; break; fi; done)
	foreign "${x:-$p}"
fi
`

// ForeignLink is a symbolic link that a look has followed, and that belongs neither to root nor to
// the user of the task, nor to the one behind sudo.
type ForeignLink struct{ Path, Owner string }

// ForeignLinks returns those of all looks in the output of a probe.
func ForeignLinks(got string) (all []ForeignLink) {
	if !strings.Contains(got, "\nforeign ") {
		return nil
	}
	for got != "" {
		if f, rest, err := Parse(got); err == nil {
			all, got = append(all, f.Foreign...), rest
		} else {
			_, got, _ = strings.Cut(got, "\n")
		}
	}
	return all
}
