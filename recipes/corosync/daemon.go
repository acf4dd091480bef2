package corosync

import (
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/loaded"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// cmapHeading separates the file from the running settings.
const cmapHeading = "\n# cmap\n"

// askDaemon sets $corosync_daemon, which is empty unless corosync answers, and has a file that hrun
// has written. Perl also stands in for cat and timeout, so that this takes a single process.
func askDaemon() sh.Script {
	const cmap = "corosync-cmapctl totem. logging. quorum. system. nodelist.node."
	const ask = `print slurp("` + confPath + `"), "` + cmapHeading + `";
` + loaded.CorosyncKey + loaded.CorosyncSockets + `alarm 10;
exec qw(` + cmap + `);`
	script := `corosync_daemon=
if { [ -e ` + pidPath + ` ] && read -r corosync_line <` + confPath + `; } 2>/dev/null && [ "${corosync_line#'# Written by hrun'}" != "$corosync_line" ]; then
	if command -v perl >/dev/null; then
		corosync_daemon=$(LC_ALL=C exec ` + sh.Cmd("perl", "-e", string(ask), keyPath, pidPath) + ` 2>/dev/null)
	else
		corosync_daemon=$(cat ` + confPath + ` && ` + sh.Cmd("printf", cmapHeading) + ` && timeout 10 ` + cmap + ` 2>/dev/null)
	fi || corosync_daemon=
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
	otherKey      bool     // than its file has
	unknownKey    bool     // see [loaded.KeyUnknown]
	pending       []string // handlers
}

// parseDaemon gives the keys of cmap_keys(7) the form that [parse] gives the file. Of a link, it
// takes only the port, since corosync adds other keys by itself.
func parseDaemon(printed string) daemon {
	file, cmap, _ := strings.Cut(printed, cmapHeading)
	d := daemon{file: parse(file), running: parse("")}
	add := func(key, value string) {
		d.running.settings[key] = strings.TrimSpace(d.running.settings[key] + " " + value)
	}
	nodes := map[string]map[string]string{}
	var links [][2]string // number and port
	bound := sockets{}
	for line := range strings.SplitSeq(cmap, "\n") {
		key, rest, _ := strings.Cut(line, " ")
		_, value, isSetting := strings.Cut(rest, ") = ")
		path := strings.Split(key, ".")
		switch {
		case line == loaded.KeyNotLoaded:
			d.otherKey = true
		case line == loaded.KeyUnknown:
			d.unknownKey = true
		case key == "pending":
			d.pending = append(d.pending, rest)
		case key == "udp":
			bound.add(rest)
		case !isSetting || key == "quorum.cancel_wait_for_all": // a command, not a setting
		case len(path) == 4 && path[1] == "node":
			if nodes[path[2]] == nil {
				nodes[path[2]] = map[string]string{}
				d.running.nodes = append(d.running.nodes, nodes[path[2]])
			}
			nodes[path[2]][path[3]] = value
		case len(path) == 4 && path[1] == "interface":
			if path[3] == "mcastport" {
				links = append(links, [2]string{path[2], value})
			}
		case len(path) == 4 && path[1] == "logger_subsys":
			add("logging.logger_subsys."+path[3], value)
		default:
			add(key, value)
		}
	}
	for _, link := range links {
		number, port := link[0], link[1]
		add("totem.interface.linknumber", number)
		add("totem.interface.mcastport", bound.port(d.running.nodes, number, port))
	}
	return d
}
