package packages

import (
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// offers lists only available upgrades.
func (d dnf) offers(s Set) sh.Script {
	return `newest=$(` + pkglists.AskDNF(`-q repoquery --upgrades --latest-limit=1 `+
		`--qf '%{name}|%{evr}\n%{name}:%{arch}|%{evr}\n%{name}.%{arch}|%{evr}\n' $(printf '%s\n' "$@" | tr : .)`) + `) &&
{ printf '%s\n' "$newest"; if ` + pkglists.OldDNF(s.age()) + `; then echo 'lists old'; fi; } | sed '/^$/d' | sort -u`
}

// refresh updates stale lists. If a package or version is missing, it queries
// dnf again with fresh lists.
func (d dnf) refresh(specs []string, age time.Duration) sh.Script {
	if len(specs) == 0 {
		return "if " + pkglists.OldDNF(age) + "; then " + d.run(age) + " --refresh makecache >&2; fi"
	}
	offered := `found=$(` + d.run(age) + ` $refresh repoquery --qf '%{name} %{evr} %{arch}\n' ` + words(bare(specs)) + `) &&
	printf '%s\n' "$found" | ` + sh.Cmd("awk", "-v", "specs= "+strings.Join(specs, " ")+" ", `function offer(name,   i) {
	print name; print name "=" $2
	for (i in short) if (index(specs, " " name "=" short[i] " ")) print name "=" short[i]
}
NF == 3 { # a version may lack its epoch, its release, or both
	short[1] = short[2] = $2
	sub(/^[0-9]+:/, "", short[1]); sub(/-[^-]*$/, "", short[2])
	short[3] = short[1]; sub(/-[^-]*$/, "", short[3])
	offer($1); offer($1 "." $3); offer($1 ":" $3)
}`)
	return "refresh=\n" + refreshed(specs, pkglists.OldDNF(age), "\trefresh=--refresh", offered, d.instead())
}
