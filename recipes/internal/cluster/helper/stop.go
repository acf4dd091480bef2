package helper

// StopRequested returns a shell function for a service that restarts units after a crash. The
// function succeeds if someone has asked systemd to stop one of them since its last call, and
// otherwise starts no process.
//
// Stopping a unit that has already failed leaves no trace on it, but systemd still stops the
// units that are part of it. So the function keeps such a unit, which is transient and has no
// process. Its file outlasts a restart, and disappears with a stop, also of the service.
func StopRequested(service string, units ...string) string {
	marker := service + "-wanted.service"
	parts := service + ".service"
	for _, unit := range units {
		parts += " " + unit + ".service"
	}
	return `# systemd removes this unit when someone stops a daemon, even one that has crashed.
marked=
stop_requested() {
	was_marked=$marked marked=yes
	[ ! -e /run/systemd/transient/` + marker + ` ] || return 1
	systemd-run --quiet --no-block --unit=` + marker + ` --description='Tell ` + service + ` of a stop' \
		--remain-after-exit -p StartLimitIntervalSec=0 -p Before=` + service + `.service \
		-p PartOf='` + parts + `' /bin/true || marked=
	[ -n "$was_marked" ]
}
`
}

// Disabled is a shell function that succeeds if one of the given units is disabled or masked.
const Disabled = `disabled() {
	case $(systemctl is-enabled "$@" 2>/dev/null) in *disabled* | *masked*) ;; *) false ;; esac
}
`
