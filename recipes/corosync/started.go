package corosync

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A reload deletes from cmap whatever the file no longer has, even if corosync goes on using it; see
// remove_deleted_entries in exec/cfg.c. So the unit records the names of the settings that corosync
// has started with. The record is a key of cmap, which survives reloads and ends with the process.
const (
	recordKey    = "hrun.started_with"
	recorderPath = "/usr/local/sbin/hrun-started"
	hookPath     = "/etc/systemd/system/corosync.service.d/10-hrun.conf"
)

const hook = `# Written by hrun; changes are lost.
[Service]
ExecStartPost=-` + recorderPath + ` now
`

// With the algorithm lms, corosync-qdevice reads wait_for_all from cmap when it starts, and never shows it.
// So its unit records that, too. The record has the process ID, since it outlasts the device.
// Restarting corosync also restarts the device.
const (
	deviceRecordKey = "hrun.device_wait_for_all"
	deviceHookPath  = "/etc/systemd/system/corosync-qdevice.service.d/10-hrun.conf"
)

// deviceRecorder has no single quotes, for the sake of the unit.
const deviceRecorder = `read -r p <` + loaded.DevicePIDFile + ` && q=$(timeout 10 corosync-cmapctl quorum.) || exit; ` +
	`case $q in *".wait_for_all (u8) = "[1-9]*) w=1 ;; *) w=0 ;; esac; timeout 10 corosync-cmapctl -s ` + deviceRecordKey + ` str "$p $w"`

func deviceHook() string {
	return `# Written by hrun; changes are lost.
[Service]
ExecStartPost=-/bin/sh -c '` + strings.ReplaceAll(deviceRecorder, "$", "$$") + "'\n"
}

// askDevicePID adds the line for [retained.deviceWaits] to $corosync_daemon.
const askDevicePID sh.Script = `if { read -r corosync_line <` + loaded.DevicePIDFile + `; } 2>/dev/null; then corosync_daemon="$corosync_daemon
retained device.pid $corosync_line"; fi`

// recorder gives the names the form that [parse] does.
const recorder = `#!/bin/sh
# Written by hrun; changes are lost.
#
# Records the names of the settings that corosync has started with. With "now", they are those
# of its file. Otherwise cmap has them until the first reload, among some that corosync adds.
if [ "$1" = now ]; then
	names=$(awk '
	{ name = $1; sub(/[:{].*/, "", name) }
	/^[ \t]*#/ { next }
	/^[ \t]*[a-z_]+[ \t]*[{]/ { section = section name "."; next }
	/^[ \t]*[}]/ { sub(/[^.]*[.]$/, "", section); next }
	/:/ && !seen[section name]++ { printf "%s ", section name }' ` + confPath + `) || exit
else
	cmap=$(timeout 10 corosync-cmapctl logging. totem. quorum. nozzle. ` + reloadKey + ` ` + recordKey + `) || exit
	case $cmap in *` + reloadKey + `* | *` + recordKey + `*) exit 0 ;; esac
	names=$(printf '%s\n' "$cmap" | awk '
	$1 ~ /[.](bindnetaddr|mcastaddr|cancel_wait_for_all)$/ { next }
	split($1, part, ".") == 4 && part[2] ~ /^(interface|logger_subsys)$/ { $1 = part[1] "." part[2] "." part[4] }
	!seen[$1]++ { printf "%s ", $1 }') || exit
fi
exec timeout 10 corosync-cmapctl -s ` + recordKey + ` str "$names"
`

// installRecorder also records a corosync that is already running. Its handler must precede the reload.
func (m Member) installRecorder(h *recipes.Host) {
	adopt := h.Handler("record the settings of corosync", record{})
	h.DoThen(file.Content{Path: recorderPath, Body: recorder, Mode: 0o755, Owner: "root:root"}, adopt)
	h.Do(file.Directory{Path: path.Dir(hookPath), Mode: 0o755, Owner: "root:root"})
	h.DoThen(file.Content{Path: hookPath, Body: hook, Mode: 0o644, Owner: "root:root"}, adopt)
	if m.Device != nil && m.Device.Algorithm(len(m.Nodes)) == "lms" {
		adopt = h.Handler("record the settings of corosync-qdevice", recordDevice{})
		h.Do(file.Directory{Path: path.Dir(deviceHookPath), Mode: 0o755, Owner: "root:root"})
		h.DoThen(file.Content{Path: deviceHookPath, Body: deviceHook(), Mode: 0o644, Owner: "root:root"}, adopt)
	}
}

type record struct{}

// Do lets the recorder fail, since a missing record is reported once it matters.
func (record) Do() sh.Script   { return "systemctl daemon-reload && { " + recorderPath + " || :; }" }
func (record) Paid() sh.Script { return "" }

// Housekeeping is true, because no daemon's behavior changes.
func (record) Housekeeping() bool { return true }

// recordDevice records a device that is already running. Until the first reload, cmap has what it has read.
type recordDevice struct{}

func (recordDevice) Do() sh.Script {
	return `systemctl daemon-reload && { (
q=$(timeout 10 corosync-cmapctl quorum. ` + reloadKey + ` ` + deviceRecordKey + `) || exit
case $q in *` + reloadKey + `* | *` + deviceRecordKey + `*) exit ;; esac
` + deviceRecorder + `
) 2>/dev/null || :; }`
}
func (recordDevice) Paid() sh.Script    { return "" }
func (recordDevice) Housekeeping() bool { return true }

// restoreRemoved adds the settings of the start that neither cmap nor the file shows any longer, unless a
// reload resets them. A new process has none, so a restart never leads to another.
func (d daemon) restoreRemoved() {
	for _, name := range d.startedWith {
		_, shown := d.running.settings[name]
		_, stays := d.file.settings[name]
		if !shown && !stays && !strings.HasPrefix(name, "nodelist.node.") && !reloadedSettings().MatchString(name) {
			d.running.settings[name] = "set at the start"
		}
	}
}

// unrecorded reports whether a reload may have hidden any setting.
func (d daemon) unrecorded() bool { return d.inUse.reloaded && len(d.startedWith) == 0 }
