package haproxy

import (
	"io/fs"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/relay"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const (
	runDir       = "/run/haproxy"
	chrootLog    = "/var/lib/haproxy/dev/log"
	tmpfilesPath = "/etc/tmpfiles.d/hrun-haproxy.conf"
)

// tmpfiles creates the socket's directory at every boot, which RHEL's package does not.
// The first line equals Debian's, so systemd reports no conflict. The second gives the
// directory to root, who creates the socket, and may not override permissions under
// SELinux.
const tmpfiles = "d " + runDir + " 2775 haproxy haproxy -\nz " + runDir + " 2775 root haproxy -\n"

// unitSettings kills a frozen haproxy well before pacemaker takes the stop for failed;
// a healthy one exits at once. It also provides /dev/log in the chroot, as only
// Debian's unit does. The servers' state must be saved before the signal to reload, so
// the distribution's commands are repeated after that; the variables are Debian's and RHEL's.
const unitSettings = `[Service]
TimeoutStopSec=5
BindReadOnlyPaths=-/dev/log:` + chrootLog + `
ExecStartPre=-` + saverPath + ` $CONFIG
ExecStartPost=-` + recorderPath + `
ExecReload=
ExecReload=/bin/sh -c 'exec /usr/sbin/haproxy -Ws -c -q -f "$$CONFIG" $${CFGDIR:+-f "$$CFGDIR"} $$EXTRAOPTS $$OPTIONS'
ExecReload=-` + saverPath + ` $CONFIG
ExecReload=-` + recorderPath + `
ExecReload=/bin/kill -USR2 $MAINPID
ExecReload=-` + recorderPath + ` next
`

// onlyOnce skips a start by hand while the cluster runs haproxy on another node. Pacemaker
// writes its drop-in before a start of its own.
const onlyOnce = `ExecCondition=/bin/sh -c '[ ! -e /run/systemd/system/haproxy.service.d/50-pacemaker.conf ] || exit 0; \
	nodes=$$(timeout 10 crm_mon -1 2>/dev/null | sed -n "s/.*(systemd:haproxy):[[:space:]]*Started //p"); \
	[ -n "$$nodes" ] || exit 0; \
	case "$$nodes " in "$$(crm_node -n) "*) exit 0 ;; esac; \
	echo "pacemaker runs haproxy on $$nodes: reload or restart it there"; exit 1'
`

// prepareUnit provides what haproxy needs to run under systemd.
func prepareUnit(h *recipes.Host, settings string) {
	h.Do(
		file.Content{Path: tmpfilesPath, Body: tmpfiles},
		labeled{file.Directory{Path: runDir, Mode: fs.ModeSetgid | 0o775, Owner: "root:haproxy"}},
		mountPoint(chrootLog),
		relay.Replacement{DropIn: systemd.DropIn{Unit: "haproxy.service", Name: "10-hrun", Body: settings}},
	)
}

// mountPoint is a path that must exist, as an empty file unless it is rsyslog's socket.
// SELinux may keep systemd from creating it.
type mountPoint string

func (m mountPoint) String() string { return "mount point " + string(m) }

// Probe prints "present" or "absent".
func (m mountPoint) Probe() sh.Script {
	return "if [ -e " + sh.Word(string(m)) + " ]; then echo present; else echo absent; fi"
}

// Question implements [tasks.Questioner].
func (m mountPoint) Question() tasks.Question {
	return tasks.Question{Probe: m.Probe(), Answer: m.Probe()}
}

// Effects implements [tasks.Declarer].
func (m mountPoint) Effects(string) tasks.Effects { return effect.Manages(tasks.Path.Of(string(m))) }

// Plan creates the file and its directory.
func (m mountPoint) Plan(got string) (c tasks.Change, err error) {
	c.Differ("state", strings.TrimSpace(got), "present", sh.Lines("umask 022", sh.Cmd("mkdir", "-p", path.Dir(string(m))), sh.Cmd("touch", string(m))))
	return c, nil
}

// Sample simulates a host without the file.
func (mountPoint) Sample() (before, after string) { return "absent\n", "present\n" }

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
before=$(workers) began=$(date +%s.%N)
` + sh.Subshell(u.Reload.Do()) + ` || exit
[ "$master" != 0 ] && [ -n "$before" ] || exit 0
left=100
while [ $left -gt 0 ] && [ -e "/proc/$master" ]; do
	for worker in $(workers); do
		case $before in *"$worker"*) continue ;; esac
		grep -qs '^tfd:' "${worker%/*}"/fdinfo/* && exit 0
		[ $left = 1 ] && ! grep -qs . "${worker%/*}"/fdinfo/* && exit 0
	done
	sleep 0.1
	left=$((left - 1))
done
outcome='has not reloaded within 10 s and runs as before'
[ -e "/proc/$master" ] || outcome='has exited during the reload'
journalctl --sync 2>/dev/null
alert=$(journalctl --quiet --output=cat --unit=haproxy --since="@${began%???}" | grep -m 1 '^\[ALERT\]')
echo "haproxy $outcome: ${alert:-see journalctl -u haproxy}" >&2
exit 1`
}
