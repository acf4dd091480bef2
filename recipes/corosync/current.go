package corosync

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// current is in sync unless corosync needs the handlers of its kind to catch up with its files;
// see package [loaded].
type current struct {
	Kind    kind
	Body    string
	Warning string // what clients will notice
}

var (
	_ tasks.Questioner = current{}
	_ tasks.Sampler    = current{}
)

func (c current) String() string {
	what := map[kind]string{transport: "key and transport", startup: "startup settings", nodeList: "node list", tuning: "other settings"}
	return "corosync has loaded its " + what[c.Kind]
}

// Probe prints the input of [parseDaemon].
func (current) Probe() sh.Script { return askDaemon() + "\n" + printDaemon }

// Question implements [tasks.Questioner].
func (c current) Question() tasks.Question {
	return tasks.Question{Probe: c.Probe(), Query: askDaemon(), Answer: printDaemon}
}

// Effects are none, because the task only notifies, or has the log reopened.
func (current) Effects(string) tasks.Effects { return tasks.Effects{} }

// Plan has a step for each difference.
func (c current) Plan(got string) (change tasks.Change, err error) {
	d := parseDaemon(got)
	if d.unreadable != nil {
		return change, d.unreadable
	}
	if d.unresolved != "" { // after a failed reload, votequorum would even ignore cancel_wait_for_all
		return change, fmt.Errorf("%s, which is unknown, so corosync can neither reload nor start: create the account, or remove the entry", d.unresolved)
	}
	want := parse(c.Body)
	k, steps := d.behind(want)
	switch {
	case k == c.Kind:
		change = tasks.Change{Steps: steps, Warning: warning.CorosyncChange.Label(c.Warning)}
	case c.Kind == transport && d.unknownKey && !slices.Contains(d.pending, RestartEverywhere):
		change.Warning = warning.CorosyncChange.Label(unknownKeyWarning)
	case c.Kind == startup && d.unchecked != "" && k != transport && !slices.Contains(d.pending, RestartEverywhere):
		change.Warning = warning.UncheckedDaemon.Label("corosync was reloaded, and hrun cannot check " + d.unchecked +
			". If such a setting has changed, restart corosync on all nodes at once, in maintenance mode")
	case c.Kind == startup && d.unrecorded() && k != transport && !d.restarts():
		change.Warning = warning.UncheckedDaemon.Label("corosync was reloaded before hrun could record its settings, so it may still use one that was removed from " + confPath +
			" by hand. If so, restart corosync in maintenance mode. Any restart ends this warning")
	case c.Kind == startup && d.unknownDevice && d.inUse.reloaded && k != transport && !d.restarts():
		change.Warning = warning.UncheckedDaemon.Label("corosync was reloaded, and hrun has no record of the wait_for_all that corosync-qdevice has started with. " +
			"After an apply, run \"systemctl restart corosync-qdevice\" on one node at a time, while all are online")
	case c.Kind == startup && d.foreignFile:
		change.Warning = warning.UncheckedDaemon.Label("hrun has not written " + confPath + ", and cannot tell what corosync has loaded. Once it has replaced the file, apply again")
	}
	log := d.closedLog(want)
	if c.Kind == tuning && log != "" {
		step := loaded.Setting(logSetting, "not open", "open")
		step.Do = sh.Subshell("corosync_log=" + sh.Word(log) + "\n" + reopenLog)
		change.Add(step)
	}
	return change, nil
}

// closedLog returns the path of the log if corosync does not have it open, and is to keep it.
// A pending reload does not count, since that succeeds without the log.
func (d daemon) closedLog(want configuration) string {
	has, wants := d.running.settings[logSetting], want.settings[logSetting]
	stays := has == wants || has == rpmLog && wants == debianLog
	if d.inUse.logClosed && stays && d.running.settings["logging.to_logfile"] == "yes" {
		return has
	}
	return ""
}

const unknownKeyWarning = keyPath + " was touched or replaced after corosync started, and hrun cannot tell which key corosync uses. " +
	"If it was replaced, restart corosync on all nodes at once, in maintenance mode"

// Sample simulates a host on which corosync does not run.
func (current) Sample() (before, after string) { return "", "" }

// behind returns what corosync has yet to load, and what that takes. The kind is empty if
// there is nothing, or if a pending handler or the change of the file will see to it.
func (d daemon) behind(want configuration) (k kind, steps []tasks.Step) {
	if len(d.running.nodes) == 0 {
		return "", nil
	}
	if len(differences(d.running, d.file)) > 0 {
		k, steps = classify(d.running, want), differences(d.running, want)
	}
	if len(d.untilReload) > 0 {
		k, steps = cmp.Or(k, tuning), append(steps, d.untilReload...)
	}
	// The handlers of startup would also reload the other nodes. If the recorder keeps failing, those would be next.
	if d.unrecorded() && d.hooked {
		k, steps = transport, append(steps, loaded.Setting("settings before the reload", "not recorded", "recorded"))
	}
	if d.otherKey {
		k, steps = transport, append(steps, loaded.File(keyPath))
	}
	handler := map[kind]string{transport: RestartEverywhere, startup: Restart, nodeList: Reload, tuning: Reload}[k]
	if len(steps) == 0 || slices.Contains(d.pending, handler) || slices.Contains(d.pending, RestartEverywhere) {
		return "", nil
	}
	return k, steps
}

func differences(running, want configuration) []tasks.Step {
	has, wants := running.flat(), want.flat()
	all := maps.Clone(has)
	maps.Copy(all, wants)
	var c tasks.Change
	for _, name := range slices.Sorted(maps.Keys(all)) {
		c.Add(loaded.Setting(name, cmp.Or(has[name], "unset"), cmp.Or(wants[name], "unset")))
	}
	return c.Steps
}

// flat returns all settings as they may be shown, including those of the nodes.
func (c configuration) flat() map[string]string {
	all := maps.Clone(c.settings)
	if all["totem.key"] != "" {
		all["totem.key"] = "(secret)"
	}
	for _, n := range c.nodes {
		for name, value := range n {
			all["node."+n["nodeid"]+"."+name] = value
		}
	}
	return all
}
