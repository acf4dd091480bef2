package packages

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// dnfProbe prints "name|version|new version" for each package that would
// change, like aptProbe. Multi-version packages, such as kernels, keep their
// old version.
func (u Upgraded) dnfProbe() sh.Script {
	ask := `said=$(` + pkglists.AskDNF("--assumeno "+u.dnfVerb()) + `) || exit
`
	if u.Autoremove {
		ask += `more=$(` + pkglists.AskDNF("--assumeno autoremove") + `) || exit
said=$said$(printf '\n%s' "$more")
`
	}
	return u.dnfLook() + "said=\n" + u.named(ask+`{ rpm -qa --qf 'has %{NAME} %{EVR} %{ARCH}\n' && printf '%s\n' "$said" | `+dnfTable+`; } | awk '
$1 == "has" { one[$2 "." $4] = any[$2] = $3; next }
{ was = one[$2 "." $4]; now = $3 }
$1 == "upgrades" && was == "" { was = any[$2] }
$1 == "removes" { was = $3; now = "" }
was != now { print $2 "|" was "|" now }' | sort -u`) + `
if case $said in *'lists old'*) ;; *) ` + pkglists.OldDNF(u.age()) + ` ;; esac; then echo 'lists old'; fi`
}

// dnfLook sets $names to the packages built from Sources, if any.
func (u Upgraded) dnfLook() sh.Script {
	if len(u.Sources) == 0 {
		return ""
	}
	return `names=$(rpm -qa --qf '%{SOURCERPM} %{NAME}.%{ARCH}\n') || exit
names=$(printf '%s\n' "$names" | ` + sh.Cmd("awk", "-v", "sources= "+strings.Join(u.Sources, " ")+" ", `{ sub(/-[^-]*-[^-]*$/, "", $1) } index(sources, " " $1 " ") { print $2 }`) + `)
`
}

// dnfVerb lets dnf skip packages that it cannot upgrade, unless Sources is set.
func (u Upgraded) dnfVerb() sh.Script {
	verb := map[bool]sh.Script{true: "upgrade --setopt=best=True", false: "upgrade --setopt=best=False"}[len(u.Sources) > 0]
	if u.Full {
		verb += " --allowerasing"
	}
	if len(u.Sources) > 0 {
		verb += " $names"
	}
	return verb
}

func (u Upgraded) dnfUpgrade() sh.Script {
	var d dnf
	do := []sh.Script{
		d.await(u.LockTimeout),
		sh.Group("refresh=\nif " + pkglists.OldDNF(u.age()) + "; then refresh=--refresh; fi"),
		sh.Group(u.dnfLook() + u.named(d.change(d.run(u.age())+" $refresh "+u.dnfVerb()))),
	}
	if u.Autoremove {
		do = append(do, d.change(d.run(u.age())+" autoremove"))
	}
	return sh.Lines(do...)
}
