package corosync

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// cmapHeading separates the file from the running settings.
const cmapHeading = "\n# cmap\n"

// foreignFile stands for the running settings if the file is missing, or hrun has not written it.
const foreignFile = "foreign file"

// hooked says that corosync has started since the recorder was installed.
const hooked = "started after the hook"

// reloadKey is in cmap from the first reload on.
const reloadKey = "config.reload_in_progress"

// askDaemon sets $corosync_daemon, which is empty unless corosync runs. It is asked only about a file
// that hrun has written. Only a daemon that was reloaded, or whose votes may have changed, is asked
// for more than cmap and its key. The members come last and are cut off, since they are volatile.
func askDaemon() sh.Script {
	script := loaded.Ask + loaded.CorosyncKey + `corosync_actual() {
` + printActual + `
}
corosync_daemon=
if ! loaded_runs corosync ` + pidPath + `; then :
elif ! { read -r corosync_line <` + confPath + `; } 2>/dev/null || [ "${corosync_line#'# Written by hrun'}" = "$corosync_line" ]; then
	corosync_daemon='` + cmapHeading + foreignFile + `'
elif [ -z "$loaded_pid" ]; then
	corosync_daemon='` + cmapHeading + loaded.NoPIDFile + `'
elif loaded_ask corosync ` + pidPath + ` corosync-cmapctl logging. totem. quorum. system. nozzle. resources. nodelist.node. config. \
	` + grantPrefix + ` ` + expectedKey + ` ` + voteChangesKey + ` ` + recordKey + ` ` + deviceRecordKey + ` \
	` + tokenKey + ` ` + pingKey + ` ` + membersPrefix + `; then
	corosync_keys=$loaded_answer corosync_cmap=${loaded_answer%%` + membersPrefix + `*} corosync_log=
	` + dropReadings + `
	while IFS= read -r corosync_line || [ -n "$corosync_line" ]; do corosync_daemon="$corosync_daemon$corosync_line
"; done <` + confPath + `
	corosync_compare_key ` + keyPath + ` ` + pidPath + `
	corosync_daemon="$corosync_daemon` + cmapHeading + `$corosync_key_state
$corosync_cmap"
	` + askGrants + `
	` + askDevicePID + `
	case $corosync_cmap in *` + reloadKey + `*)
		corosync_log=${corosync_cmap#*'` + logSetting + ` (str) = '}
		corosync_log=${corosync_log%%'
'*}
		corosync_daemon="$corosync_daemon
$(corosync_actual 2>/dev/null)"
		[ ! -e ` + hookPath + ` ] || [ ! ` + pidPath + ` -nt ` + hookPath + ` ] || corosync_daemon="$corosync_daemon
` + hooked + `" ;;
	*'` + voteChangesKey + ` (u64) = '[1-9]*) corosync_daemon="$corosync_daemon
$(corosync_actual 2>/dev/null | grep -v '^actual ')"
	esac
elif [ -n "$loaded_answer" ]; then
	corosync_daemon="` + cmapHeading + `$loaded_answer"
fi`
	for _, name := range []string{RestartEverywhere, Restart, Reload} {
		script += "\nif [ -n \"$corosync_daemon\" ] && " + loaded.Pending(pendingHandler(name)) + "; then corosync_daemon=$corosync_daemon" + sh.Word("\npending "+name) + "; fi"
	}
	return script
}

const printDaemon sh.Script = `printf %s "$corosync_daemon"`

// daemon is what a running corosync has loaded.
type daemon struct {
	file, running configuration
	inUse         actual
	startedWith   []string     // see [recordKey]
	untilReload   []tasks.Step // differences that the settings do not show
	hooked        bool
	unreadable    error // nil if a restart is pending
	foreignFile   bool
	otherKey      bool     // than its file has
	unknownKey    bool     // see [loaded.KeyUnknown]
	unknownDevice bool     // see [retained.deviceWaits]
	unchecked     string   // settings that may not be in use, with the reason
	unresolved    string   // an entry of uidgid.d that has no ID
	pending       []string // handlers
}

// parseDaemon gives the keys of cmap_keys(7) the form that [parse] gives the file. Of a link, it
// takes only the keys that corosync never adds by itself, and the port.
func parseDaemon(printed string) daemon {
	file, cmap, _ := strings.Cut(printed, cmapHeading)
	d := daemon{file: parse(file), running: parse("")}
	add := func(key, value string) {
		d.running.settings[key] = strings.TrimSpace(d.running.settings[key] + " " + value)
	}
	nodes := map[string]map[string]string{}
	state := retained{}
	var admitted, granted grants
	for line := range strings.SplitSeq(cmap, "\n") {
		key, rest, _ := strings.Cut(line, " ")
		_, value, isSetting := strings.Cut(rest, ") = ")
		path := strings.Split(key, ".")
		switch {
		case line == loaded.KeyNotLoaded:
			d.otherKey = true
		case line == loaded.KeyUnknown:
			d.unknownKey = true
		case line == foreignFile:
			d.foreignFile = true
		case line == hooked:
			d.hooked = true
		case key == recordKey:
			d.startedWith = strings.Fields(value)
		case strings.HasPrefix(key, grantPrefix):
			admitted = append(admitted, strings.TrimPrefix(key, grantPrefix))
		case key == "granted":
			granted = append(granted, rest)
		case key == "unresolved":
			d.unresolved = rest
		case key == "retained":
			key, value, _ = strings.Cut(rest, " ")
			state[key] = value
		case path[0] == "config" || path[0] == "runtime" || key == deviceRecordKey:
			state[key] = value
		case key == "pending":
			d.pending = append(d.pending, rest)
		case key == "actual":
			d.inUse.add(rest)
		case !isSetting || key == cancelKey || ownResource().MatchString(line):
		case len(path) == 4 && path[1] == "node":
			if nodes[path[2]] == nil {
				nodes[path[2]] = map[string]string{}
				d.running.nodes = append(d.running.nodes, nodes[path[2]])
			}
			nodes[path[2]][path[3]] = value
		case len(path) == 4 && path[1] == "interface":
			switch {
			case path[3] == "mcastport":
				add("totem.interface.linknumber", path[2])
				add(portSetting, value)
			case strings.HasPrefix(path[3], "knet_"):
				add("totem.interface."+path[3], value)
			}
		case len(path) == 4 && path[1] == "logger_subsys":
			add("logging.logger_subsys."+path[3], value)
		default:
			add(key, value)
		}
	}
	c := tasks.Change{Steps: state.untilReload(d.running)}
	c.Add(loaded.Setting("uidgid", admitted.String(), granted.String()))
	d.untilReload = c.Steps
	state.restore(d.running)
	_, d.unknownDevice = state.deviceWaits(d.running)
	d.unchecked = d.inUse.correct(d.running)
	d.restoreRemoved()
	if !d.restarts() {
		d.unreadable = loaded.Unreadable("corosync", cmap)
	}
	return d
}

func (d daemon) restarts() bool {
	return slices.Contains(d.pending, Restart) || slices.Contains(d.pending, RestartEverywhere)
}
