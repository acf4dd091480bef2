package packages

import (
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// zypperProbe is the zypper branch of [Upgraded.Probe].
func (u Upgraded) zypperProbe() sh.Script {
	return `plan=$(` + askZypper(append(u.zypperVerb(), "--dry-run")...) + `) || { printf '%s\n' "$plan" >&2; exit 1; }
printf '%s\n' "$plan" | ` + sh.Cmd("awk", xml+`/^to-/ { removes = /^to-remove/ }
/^solvable type="package"/ {
	was = / edition-old="/ ? attribute("edition-old") : ""
	now = attribute("edition")
	if (removes) { was = now; now = "" }
	if (was != now) print attribute("name") "|" was "|" now
}`) + ` | sort -u
if ` + pkglists.OldZypper(u.age()) + `; then echo 'lists old'; fi`
}

// zypperVerb allows vendor changes only in a distribution upgrade, as on
// Tumbleweed.
func (u Upgraded) zypperVerb() []string {
	verb := map[bool]string{true: "dist-upgrade", false: "update"}[u.Full]
	return []string{verb, "--auto-agree-with-licenses", "--no-recommends"}
}

func (u Upgraded) zypperUpgrade() sh.Script {
	return sh.Lines(
		awaitZypper(u.LockTimeout),
		sh.Group("if "+pkglists.OldZypper(u.age())+"; then\n"+fetchZypper+"\nfi"),
		keepFiles(sh.Accept(sh.Cmd("zypper", append([]string{"--quiet", "--non-interactive", "--no-refresh"}, u.zypperVerb()...)...)+" >&2",
			pkglists.ZypperDone...)),
	)
}
