// Package relay makes haproxy.service pass reloads on to the haproxy that the resource agent
// runs. systemd only reloads an active unit, so the unit is active on every node, without a process.
package relay

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const (
	// dropIn is also the drop-in of a unit that runs haproxy, so each replaces the other.
	dropIn  = "/etc/systemd/system/haproxy.service.d/10-hrun.conf"
	heading = "# Written by hrun; changes are lost. Pacemaker runs haproxy, and this unit only reloads it."

	// stoppedPath tells a restart of the unit from its first start, which reloads nothing.
	stoppedPath = "/run/haproxy.service.stopped"
)

// Unit is the role that installs the relay. It must follow the cluster's resources, because
// a former resource systemd:haproxy would stop it.
type Unit struct {
	Agent string // path of the resource agent
}

// On leaves a masked unit masked.
func (u Unit) On(h *recipes.Host) error {
	h.Do(
		file.Directory{Path: path.Dir(dropIn), Mode: 0o755},
		file.Content{Path: dropIn, Body: u.settings(), Mode: 0o644, Owner: "root:root"},
		started{systemd.Off("haproxy")},
	)
	return nil
}

// settings accepts the agent's status 7: haproxy runs on another node. KillMode spares the
// master that the agent starts in place of an inherited haproxy.
func (u Unit) settings() string {
	reload := u.Agent + " reload || [ $$? = 7 ]"
	return heading + `
[Unit]
Description=Reloads of the cluster's HAProxy (crm_mon shows where it runs)

[Service]
Type=oneshot
RemainAfterExit=yes
Restart=no
KillMode=process
PIDFile=
RuntimeDirectory=
BindReadOnlyPaths=
Environment=OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=haproxy
ExecStartPre=
ExecStart=
ExecStart=/bin/sh -c '[ ! -e ` + stoppedPath + ` ] || ` + reload + `'
ExecReload=
ExecReload=/bin/sh -c '` + reload + `'
ExecStop=/bin/touch ` + stoppedPath + "\n"
}

// shows reports whether the probe of a unit has printed all of the properties.
func shows(got string, properties ...string) bool {
	lines := strings.Split(got, "\n")
	return !slices.ContainsFunc(properties, func(p string) bool { return !slices.Contains(lines, p) })
}

// started enables and starts the relay. It only borrows the probe of the embedded task, which
// does not search the cluster's resources for the unit.
type started struct{ systemd.Unit }

func (started) String() string { return "systemctl reloads the cluster's haproxy" }

// Plan has the same step in any state, since earlier stages may install or stop the unit.
func (started) Plan(got string) (c tasks.Change, err error) {
	active := shows(got, "SubState=exited") || shows(got, "SubState=reload")
	switch {
	case shows(got, "LoadState=masked"):
		c.Found = "it does not, because the unit is masked"
	case !active || !shows(got, "UnitFileState=enabled", "NeedDaemonReload=no"):
		c.Differ("haproxy.service", "off", "on", sh.Lines(
			"rm -f "+stoppedPath, "systemctl daemon-reload", "{ systemctl reset-failed haproxy 2>/dev/null || :; }", "systemctl enable --now haproxy"))
	}
	return c, nil
}

// Effects implements [tasks.Declarer].
func (s started) Effects(got string) tasks.Effects {
	e := s.Unit.Effects(got)
	e.Reads = append(e.Reads, tasks.Path.Of(dropIn)...)
	return e
}

// Sample simulates a host without haproxy.
func (started) Sample() (before, after string) {
	before, after = systemd.Running("haproxy").Sample()
	return before, strings.Replace(after, "SubState=running", "SubState=exited", 1)
}

// installed prints "relay" if the unit has the relay's drop-in.
const installed sh.Script = `if { IFS= read -r relay_heading <` + dropIn + `; } 2>/dev/null && [ "$relay_heading" = '` + heading + `' ]; then echo relay; fi
`

// OrOff returns the task that stops and disables haproxy.service, unless it is the relay.
func OrOff() tasks.Task { return orOff{systemd.Off("haproxy")} }

type orOff struct{ systemd.Unit }

// Probe prints whether the relay is installed, and the state of the unit.
func (o orOff) Probe() sh.Script { return installed + o.Unit.Probe() }

// Question implements [tasks.Questioner].
func (o orOff) Question() tasks.Question {
	q := o.Unit.Question()
	q.Probe, q.Answer = o.Probe(), installed+q.Answer
	return q
}

// Plan also stops a haproxy that the unit started before it became the relay.
func (o orOff) Plan(got string) (tasks.Change, error) {
	got, relays := strings.CutPrefix(got, "relay\n")
	if relays && !shows(got, "SubState=running") {
		return tasks.Change{}, nil
	}
	return o.Unit.Plan(got)
}

// Replacement wraps the drop-in of a unit that is to run haproxy itself. A relay that stayed
// active would pass for that haproxy.
type Replacement struct{ systemd.DropIn }

// Plan stops the relay before the first step.
func (r Replacement) Plan(got string) (tasks.Change, error) {
	c, err := r.DropIn.Plan(got)
	if !c.Empty() {
		const stop = `[ "$(systemctl show --value -p SubState haproxy)" != exited ] || systemctl stop haproxy || exit`
		c.Steps[0].Do = stop + "\n" + c.Steps[0].Do
	}
	return c, err
}

// Sample delegates to the wrapped task.
func (r Replacement) Sample() (before, after string) { return r.DropIn.Sample() }

// Sample delegates to the wrapped task.
func (o orOff) Sample() (before, after string) { return o.Unit.Sample() }
