package aptget

import (
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Options say how apt-get is run.
type Options struct {
	Dpkg        []string // without their dashes
	Release     string
	Recommends  string // an option of apt-get; empty means the host's setting
	Policy      string // the exit status of policy-rc.d; empty leaves that alone
	LockTimeout int    // in seconds

	Purge, Autoremove, OnlyUpgrade, NoRemove  bool
	Force, Downgrade, Unauthenticated, Unhold bool
}

// aptGet returns the command up to its verb. Pattern-Only keeps apt-get from taking an
// unknown name for a regular expression.
func (o Options) aptGet(verb string) sh.Script {
	args := []string{"-q", "-y", "-o", "APT::Cmd::Pattern-Only=true", "-o", "Dpkg::Use-Pty=0", "-o", "DPkg::Lock::Timeout=" + strconv.Itoa(o.LockTimeout)}
	for _, option := range o.Dpkg {
		args = append(args, "-o", "Dpkg::Options::=--"+option)
	}
	add := func(wanted bool, words ...string) {
		if wanted {
			args = append(args, words...)
		}
	}
	removes, installs := verb == "remove" || verb == "autoremove", verb == "install" || verb == "build-dep"
	add(o.Force, "--allow-downgrades", "--allow-remove-essential", "--allow-change-held-packages", "--allow-unauthenticated")
	add(o.Downgrade, "--allow-downgrades")
	add(o.Unhold, "--allow-change-held-packages")
	add(o.Unauthenticated, "--allow-unauthenticated")
	if verb != "autoclean" {
		add(o.Purge && (removes || o.Autoremove), "--purge")
		add(o.Autoremove && verb != "build-dep", "--auto-remove")
		add(o.NoRemove && !removes, "--no-remove")
		add(o.Release != "" && !removes, "-t", o.Release)
		add(o.OnlyUpgrade && verb == "install", "--only-upgrade")
		add(o.Recommends != "" && installs, o.Recommends)
	}
	return sh.Cmd("apt-get", append(args, verb)...)
}

// readOnly keeps apt from writing its caches and logs.
const readOnly sh.Script = " -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o Dir::Log::Planner=/dev/null"

// simulate is like aptGet for a probe. apt verifies lists in a temporary file, and the disk
// may be full.
func (o Options) simulate(verb string) sh.Script {
	return "TMPDIR=/dev/shm " + o.aptGet(verb) + " -s -o APT::Get::Show-User-Simulation-Note=false" + readOnly
}

func await(seconds int) sh.Script {
	return sh.Group(installer.Await([]string{
		"/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock", "/var/lib/apt/lists/lock", "/var/cache/apt/archives/lock",
	}, "", time.Duration(max(seconds, 1))*time.Second))
}

// Locked runs a script once no other process holds apt's locks.
func (o Options) Locked(script sh.Script) sh.Script {
	return sh.Lines(await(o.LockTimeout), sh.Group(script))
}

// dpkg returns the start of a dpkg command.
func (o Options) dpkg() sh.Script {
	script := login.Parsable + "dpkg"
	for _, option := range o.Dpkg {
		script += " " + sh.Word("--"+option)
	}
	return script
}

// unattended runs a script that changes packages. It first completes an interrupted run of
// dpkg, until which apt-get refuses to work.
func (o Options) unattended(script sh.Script) sh.Script {
	script = `export DEBIAN_FRONTEND=noninteractive DEBIAN_PRIORITY=critical LANG=C.UTF-8 LC_ALL=C.UTF-8 LANGUAGE=C.UTF-8
for journal in /var/lib/dpkg/updates/[0-9]*; do
	[ ! -e "$journal" ] || ` + o.dpkg() + ` --configure -a >&2
	break
done
` + script
	return o.Locked(WithPolicy(o.Policy, script))
}
