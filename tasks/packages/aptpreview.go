package packages

import (
	"slices"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// preview simulates the changes.
func (a apt) preview(s Set, c changes) sh.Script {
	args := []string{verb(s, c), "-s", "-q"}
	if verb(s, c) == "install" {
		args = append(args, installOptions(s, c)...)
	}
	args = slices.Concat(args, readOnly, []string{"--"}, c.specs())
	return c.sideEffects(
		"TMPDIR=/dev/shm "+sh.Cmd("apt-get", args...),
		`sed -n -e 's/^E: //p' -e '/^Package .* is a virtual package/,/^$/p'`,
		`awk '
$1 == "Inst" && $3 ~ /^[[]/ { print "upgrades", $2, substr($4, 2) }
$1 == "Inst" && $3 !~ /^[[]/ { print "installs", $2, substr($3, 2) }
$1 == "Remv" || $1 == "Purg" { sub(/].*/, "", $3); print ($1 == "Remv" ? "removes" : "purges"), $2, substr($3, 2) }'`,
		insteadApt,
	)
}

// installOptions returns the options that decide what is installed.
func installOptions(s Set, c changes) []string {
	args := []string{map[bool]string{true: "--install-recommends", false: "--no-install-recommends"}[s.Recommends]}
	if s.Purge && len(c.remove) > 0 {
		args = append(args, "--purge")
	}
	if slices.ContainsFunc(c.install, exact) {
		args = append(args, "--allow-downgrades")
	}
	if len(c.reholds) > 0 {
		args = append(args, "--allow-change-held-packages")
	}
	return args
}
