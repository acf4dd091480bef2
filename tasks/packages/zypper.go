package packages

import (
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// zypper is the package manager of openSUSE and SUSE Linux Enterprise.
type zypper struct{}

// present checks for SUSE's product files, because other distributions ship
// zypper and rpm as tools.
func (zypper) present() sh.Script { return "[ -d /etc/products.d ] && [ -x /usr/bin/zypper ]" }

// list asks rpm, as with dnf.
func (zypper) list() sh.Script { return dnf{}.list() }

// transaction makes all changes at once.
func (z zypper) transaction(s Set, c changes) sh.Script {
	do := []sh.Script{awaitZypper(s.LockTimeout)}
	if len(c.install)+len(c.upgrade) > 0 {
		do = append(do, sh.Group(refreshZypper(c.sought(), s.age())))
	}
	verb, args := z.change(s, c)
	change := sh.Cmd("zypper", append([]string{"--quiet", "--non-interactive", "--no-refresh", verb}, args...)...)
	return sh.Lines(append(do, keepFiles(sh.Accept(change+" >&2", pkglists.ZypperDone...)))...)
}

func awaitZypper(timeout time.Duration) sh.Script {
	return sh.Lines(
		sh.Group(installer.Await(dnfLocks, "/run/zypp.pid", timeout)),
		"export ZYPP_LOCK_TIMEOUT="+sh.Script(installer.Seconds(timeout)), // in case another process takes the lock first
	)
}

// change returns zypper's arguments. Dependents of removed packages are removed
// too, unless another package can satisfy them.
func (z zypper) change(s Set, c changes) (verb string, args []string) {
	more := slices.Concat(c.install, c.upgrade)
	if len(more) == 0 {
		return "remove", append([]string{"--no-clean-deps", "--name", "--"}, zypperSpecs(c.remove)...)
	}
	args = []string{"--auto-agree-with-licenses", map[bool]string{true: "--recommends", false: "--no-recommends"}[s.Recommends]}
	if slices.ContainsFunc(c.install, exact) {
		args = append(args, "--oldpackage")
	}
	if len(c.remove) > 0 {
		args = append(args, "--force-resolution")
	}
	args = slices.Concat(args, []string{"--name", "--"}, zypperSpecs(more))
	for _, spec := range zypperSpecs(c.remove) {
		args = append(args, "!"+spec)
	}
	return "install", args
}

// zypperSpecs returns names the way zypper writes them: name.architecture=version.
func zypperSpecs(names []string) []string {
	specs := make([]string, len(names))
	for i, spec := range names {
		name, version, exact := strings.Cut(spec, "=")
		specs[i] = strings.Replace(name, ":", ".", 1)
		if exact {
			specs[i] += "=" + version
		}
	}
	return specs
}

// preview simulates the changes. It omits --name for installs, so that zypper
// shows which provider it would pick.
func (z zypper) preview(s Set, c changes) sh.Script {
	verb, args := z.change(s, c)
	if verb == "install" {
		args = slices.DeleteFunc(args, func(arg string) bool { return arg == "--name" })
	}
	return c.sideEffects(
		askZypper(append([]string{verb, "--dry-run"}, args...)...),
		`sed -n -e 's/^<message type="error">\([^<]*\).*/\1/p' -e 's/^<description>//p'`,
		sh.Cmd("awk", xml+`/^to-/ { verb = substr($1, 4); sub(/[^a-z].*/, "", verb) }
/^solvable type="package"/ { print verb "s", attribute("name"), attribute("edition"), attribute("arch") }`),
		insteadZypper,
	)
}

// hold is unsupported: zypper locks are left to the administrator.
func (zypper) hold([]string, bool) sh.Script { return "" }
