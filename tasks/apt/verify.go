package apt

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// verify returns a command that lets apt read its sources with a candidate,
// whose path is appended. One bad file stops apt from reading any. An error that
// apt also reports without the candidate is another file's, and must not keep
// this one from being repaired.
func (s Source) verify() sh.Script {
	var uris []string
	for _, uri := range s.URIs {
		uris = append(uris, strings.TrimSuffix(uri, "/"))
	}
	return sh.Cmd("sh", "-c", `own=$1 uris=$2 candidate=$3
command -v apt-get >/dev/null || { echo 'not verified: there is no apt-get'; exit 0; }
d=$(mktemp -d) || exit
trap 'rm -rf "$d"' EXIT
set --
for f in "${own%/*}"/*.list "${own%/*}"/*.sources; do
	if [ -f "$f" ] && [ "$f" != "$own" ]; then set -- "$@" "$f"; fi
done
[ $# = 0 ] || ln -s "$@" "$d" || exit
errors() {
	apt-get -o Dir::Etc::sourceparts="$d" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= --no-release-info indextargets 2>&1 >/dev/null |
		sed -n "s|$d|${own%/*}|g; s/^E: //p"
}
cp "$candidate" "$d/${own##*/}" || exit
with=$(errors)
[ -n "$with" ] || exit 0
rm "$d/${own##*/}" || exit
[ "$with" != "$(errors)" ] || exit 0
printf 'apt could not read its sources with this file: %s\n' "$with"
grep -lsF -e "$uris" /etc/apt/sources.list "$@" | sed 's/$/ also names this repository: remove it there in an earlier task, or use the same key and options/'
exit 1
`, "verify", s.Path(), strings.Join(uris, "\n"))
}
