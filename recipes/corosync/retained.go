package corosync

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// These keys show what corosync retains of an earlier file, or of a command.
const (
	membersPrefix  = "runtime.members."
	tokenKey       = "runtime.config.totem.token"
	pingKey        = "runtime.config.totem.interface.0.knet_ping_timeout"
	expectedKey    = "runtime.votequorum.ev_barrier"
	voteChangesKey = "runtime.services.votequorum.1.rx" // counts the requests of all nodes to change votes, or to cancel the wait
	cancelKey      = "quorum.cancel_wait_for_all"
)

// askCounters includes a prefix that always matches, or the tool would fail without knet.
const askCounters = `timeout 10 corosync-cmapctl -m stats stats.knet.handle.tx_ stats.pg. || echo failed`

// retainedRules are the part of [printActual] that prints the lines for [retained]. They leave out counters,
// and members that have their one vote. knet counts uncompressed packets only while compression is on.
const retainedRules = `
$1 == "0" && $3 == "Qdevice" { print "retained device", ($4 == "(votes" ? $5 + 0 : $2) }
$1 ~ /^[1-9][0-9]*$/ && $2 != 1 { print "retained node." $1 ".quorum_votes", $2 }
$1 ~ /[.]config_version$/ { version[$1] = $NF }
$1 ~ /tx_(un)?compressed_packets$/ && $NF && !compresses++ { print "retained totem.knet_compression_model in use" }
$0 == "failed" { print "` + loaded.CmapFailed + `" }
END { own_version = version["` + membersPrefix + `" id ".config_version"]; if (own_version) print "retained totem.config_version", own_version }
`

// retained has the output of [retainedRules], and the keys of cmap that describe the daemon's state.
type retained map[string]string

// restore adds the settings that stay in use when a reload removes them. A new process has none.
func (r retained) restore(shown configuration) {
	for _, name := range []string{"totem.config_version", "totem.knet_compression_model"} {
		if r[name] != "" && shown.settings[name] == "" {
			shown.settings[name] = r[name]
		}
	}
	waits, _ := r.deviceWaits(shown)
	if waits != "" && waits != cmp.Or(shown.settings["quorum.wait_for_all"], "0") {
		shown.settings["wait_for_all of corosync-qdevice"] = waits
	}
}

// deviceWaits returns the recorded wait_for_all of a device that runs with lms, or whether it lacks a record.
func (r retained) deviceWaits(shown configuration) (value string, unrecorded bool) {
	if r["device.pid"] == "" || shown.settings["quorum.device.net.algorithm"] != "lms" {
		return "", false
	}
	value, found := strings.CutPrefix(r[deviceRecordKey], r["device.pid"]+" ")
	if !found {
		return "", true
	}
	return value, false
}

// untilReload returns how corosync differs from the settings in cmap, where a reload corrects that.
func (r retained) untilReload(shown configuration) []tasks.Step {
	var c tasks.Change
	// A reload deletes keys before it validates the file. After a syntax error, votequorum ignores cmap.
	const ok = "1" // CS_OK
	if cmp.Or(r["config.reload_status"], ok) != ok || r["config.totemconfig_reload_in_progress"] == "1" || r["config.reload_error_message"] != "" {
		c.Add(loaded.Setting("last reload", "failed", "succeeded"))
	}
	// A reload derives the timers of all links from the previous token; see totemconfig_configure_new_params.
	if r[pingKey] != "" && r[tokenKey] != "" {
		c.Add(loaded.Setting("totem.interface.knet_ping_timeout", r[pingKey], strconv.Itoa(number(r[tokenKey])/2)))
	}
	device := 0
	if shown.settings["quorum.device.model"] != "" {
		device = cmp.Or(number(shown.settings["quorum.device.votes"]), len(shown.nodes)-1)
	}
	if number(r["device"]) > device { // each node adopts the highest number that another has
		c.Add(loaded.Setting("votes of the arbiter", r["device"], strconv.Itoa(device)))
	}
	// Expecting fewer votes is how an operator restores quorum, and ends when the nodes return.
	expected := len(shown.nodes) + device
	if number(r[expectedKey]) > expected {
		c.Add(loaded.Setting("expected votes", r[expectedKey], strconv.Itoa(expected)))
	}
	for _, name := range slices.Sorted(maps.Keys(r)) {
		if strings.HasPrefix(name, "node.") {
			c.Add(loaded.Setting(name, r[name], "1"))
		}
	}
	return c.Steps
}

// number returns 0 for a missing value.
func number(value string) int {
	n, _ := strconv.Atoi(value)
	return n
}

// ownResource matches the lines of cmap under "resources" that do not come from a file: the defaults
// and readings of exec/wd.c and exec/mon.c, and the processes that have registered through sam_overview(3).
var ownResource = lazyregexp.New(`^resources\.(watchdog_timeout \S+ = 6$|system\.\w+\.poll_period \S+ = 3000$|` + changingResource + `)`)

const changingResource = `process\.[0-9]+\.|[^ ]*\.(current|last_updated|state) `

// dropReadings removes volatile values from $corosync_cmap. It starts no process unless something is monitored.
const dropReadings sh.Script = `case $corosync_cmap in *'.last_updated (u64) = '[1-9]* | *.recovery\ * | *.max\ *)
	corosync_cmap=$(printf '%s\n' "$corosync_cmap" | grep -Ev '^resources\.(` + changingResource + `)')
esac`
