package haproxy

import (
	"io/fs"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const (
	runDir       = "/run/haproxy"
	tmpfilesPath = "/etc/tmpfiles.d/hrun-haproxy.conf"
)

// provideRunDir creates the socket's directory now and at every boot, which RHEL's
// package does not. The line equals Debian's, so systemd reports no conflict.
func provideRunDir(h *recipes.Host) {
	h.Do(
		file.Content{Path: tmpfilesPath, Body: "d " + runDir + " 2775 haproxy haproxy -\n"},
		labeled{file.Directory{Path: runDir, Mode: fs.ModeSetgid | 0o775, Owner: "haproxy:haproxy"}},
	)
}

// labeled is a directory that gets its SELinux label from the policy, not from its
// parent.
type labeled struct{ file.Directory }

// Plan adds the labeling to every step.
func (l labeled) Plan(got string) (tasks.Change, error) {
	change, err := l.Directory.Plan(got)
	for i, s := range change.Steps {
		change.Steps[i].Do = sh.Lines(sh.Subshell(s.Do), sh.Group("! command -v restorecon >/dev/null || "+sh.Cmd("restorecon", l.Path)))
	}
	return change, err
}

// Sample delegates to the wrapped task.
func (l labeled) Sample() (before, after string) { return l.Directory.Sample() }

// unitReload reloads the unit, and waits for the result. systemctl only sends a
// signal, and succeeds even if haproxy keeps its old configuration.
type unitReload struct{ systemd.Reload }

var _ tasks.Refuser = unitReload{}

// Do waits for a new worker to poll its sockets, as the resource agent does.
func (u unitReload) Do() sh.Script {
	return `master=$(systemctl show --value -p MainPID haproxy) || exit
workers() { grep -ls "^PPid:[[:space:]]*$master\$" /proc/[0-9]*/status; }
before=$(workers)
` + sh.Subshell(u.Reload.Do()) + ` || exit
[ "$master" != 0 ] && [ -n "$before" ] || exit 0
left=100
while [ $left -gt 0 ]; do
	for worker in $(workers); do
		case $before in *"$worker"*) continue ;; esac
		grep -qs '^tfd:' "${worker%/*}"/fdinfo/* && exit 0
		[ $left = 1 ] && ! grep -qs . "${worker%/*}"/fdinfo/* && exit 0
	done
	sleep 0.1
	left=$((left - 1))
done
echo 'haproxy has not reloaded within 10 s and runs as before; see journalctl -u haproxy' >&2
exit 1`
}
