package corosync

import (
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// cmapHeading separates the file from the running settings.
const cmapHeading = "\n# cmap\n"

// foreignFile stands for the running settings if hrun has not written the file.
const foreignFile = "foreign file"

// reloadKey is in cmap from the first reload on.
const reloadKey = "config.reload_in_progress"

// askDaemon sets $corosync_daemon, which is empty unless corosync answers. It is asked only about a file
// that hrun has written. Only a daemon that was reloaded is asked for more than cmap and its key.
func askDaemon() sh.Script {
	script := loaded.CorosyncKey + `corosync_actual() {
` + printActual + `
}
corosync_daemon=
if { [ -e ` + pidPath + ` ] && read -r corosync_line <` + confPath + `; } 2>/dev/null && [ "${corosync_line#'# Written by hrun'}" != "$corosync_line" ] &&
	corosync_cmap=$(exec timeout 10 corosync-cmapctl logging. totem. quorum. system. nodelist.node. ` + reloadKey + ` 2>/dev/null); then
	while IFS= read -r corosync_line || [ -n "$corosync_line" ]; do corosync_daemon="$corosync_daemon$corosync_line
"; done <` + confPath + `
	corosync_compare_key ` + keyPath + ` ` + pidPath + `
	corosync_daemon="$corosync_daemon` + cmapHeading + `$corosync_key_state
$corosync_cmap"
	case $corosync_cmap in *` + reloadKey + `*)
		corosync_log=${corosync_cmap#*'` + logSetting + ` (str) = '}
		corosync_log=${corosync_log%%'
'*}
		corosync_daemon="$corosync_daemon
$(corosync_actual 2>/dev/null)"
	esac
elif [ -e ` + pidPath + ` ] && [ -s ` + confPath + ` ] && [ "${corosync_line#'# Written by hrun'}" = "$corosync_line" ]; then
	corosync_daemon='` + cmapHeading + foreignFile + `'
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
	foreignFile   bool
	otherKey      bool     // than its file has
	unknownKey    bool     // see [loaded.KeyUnknown]
	unchecked     string   // settings that may not be in use, with the reason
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
		case key == "pending":
			d.pending = append(d.pending, rest)
		case key == "actual":
			d.inUse.add(rest)
		case !isSetting || key == reloadKey || key == "quorum.cancel_wait_for_all": // the last is a command
		case len(path) == 4 && path[1] == "node":
			if nodes[path[2]] == nil {
				nodes[path[2]] = map[string]string{}
				d.running.nodes = append(d.running.nodes, nodes[path[2]])
			}
			nodes[path[2]][path[3]] = value
		case len(path) == 4 && path[1] == "interface":
			switch path[3] {
			case "mcastport":
				add("totem.interface.linknumber", path[2])
				add(portSetting, value)
			case "knet_transport", "knet_link_priority":
				add("totem.interface."+path[3], value)
			}
		case len(path) == 4 && path[1] == "logger_subsys":
			add("logging.logger_subsys."+path[3], value)
		default:
			add(key, value)
		}
	}
	d.unchecked = d.inUse.correct(d.running)
	return d
}
