package prune

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

const dpkgFailed = "dpkg cannot tell whether a package owns it"

// askAboutPackages finds the paths that a package owns. Each query reads the whole database, so there is
// one for all paths. Rpm is only asked if it has a database, or it would create one.
func askAboutPackages(q *questions, paths []*candidate) {
	var names, patterns []string
	escape := strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, "]", `\]`)
	for _, c := range paths {
		names = append(names, c.Path)
		for _, name := range packagedNames(c.Path) {
			patterns = append(patterns, escape.Replace(name))
		}
	}
	script := `export LC_ALL=C
ask_dpkg() { dpkg-query -S "$@" || [ $? = 1 ] || echo ` + dpkgFailed + `; }
ask_others() {
	for db in /var/lib/rpm/* /usr/lib/sysimage/rpm/*; do
		if [ -s "$db" ]; then rpm -qf --qf '[%{FILENAMES}\n]' "$@" | sort -u; break; fi
	done
	apk info -W "$@"
	pacman -Qo "$@"
}
{
! command -v dpkg-query >/dev/null || ` + sh.Cmd("ask_dpkg", patterns...) + "\n" + sh.Cmd("ask_others", names...) + `
} 2>/dev/null
exit 0`
	q.add(script, func(output string) {
		owned := parseOwned(output)
		for _, c := range paths {
			switch {
			case slices.ContainsFunc(packagedNames(c.Path), func(name string) bool { return owned[name] }):
				c.packaged = "a package owns it"
			case owned[dpkgFailed]:
				c.packaged = dpkgFailed
			}
		}
	})
}

// packagedNames returns the names that a package may have for a path. It may know one below /usr by the link
// at the top, such as /lib.
func packagedNames(name string) []string {
	for _, merged := range []string{"/usr/bin/", "/usr/sbin/", "/usr/lib"} {
		if strings.HasPrefix(name, merged) {
			return []string{name, strings.TrimPrefix(name, "/usr")}
		}
	}
	return []string{name}
}

// parseOwned returns the paths in the answers of the package managers, and their other lines as they are.
func parseOwned(output string) map[string]bool {
	owned := map[string]bool{}
	for line := range strings.SplitSeq(output, "\n") {
		owned[line] = true // rpm
		if _, name, isDpkg := strings.Cut(line, ": /"); isDpkg && !strings.HasPrefix(line, "ERROR: ") {
			owned["/"+name] = true
		}
		if name, _, isOwned := strings.Cut(line, " is owned by "); isOwned { // apk and pacman
			owned[strings.TrimSuffix(strings.TrimSuffix(name, " symlink target"), "/")] = true
		}
	}
	return owned
}
