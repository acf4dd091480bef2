package ship

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/expect"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/user"
)

// rollout takes one host to a release.
//
// Invariant: a release enters the history only once it has been healthy, and nothing is removed before that.
// So wherever a run is killed, the next one can still return to the first release of the history.
type rollout struct {
	Service
	found state
	to    release
	files contents // empty if the host goes back to a kept release
}

func (r rollout) add(h *recipes.Host, installation []tasks.Task) {
	history := r.found.historyWith(r.to.name, r.Keep)
	guard := r.guard(history)
	if isSimulated(h) {
		h.Task(r.sampled(h, guard, history))
	} else {
		h.Task(guard)
	}
	if !r.found.unfinished { // a failure here would leave an unchecked release running
		r.testDropIns(h, append(r.dropInWriters(h.Work), h.Work[len(h.Work)-1]))
	}
	program.AddOutage(h, r.outage())
	program.AddLeftOut(program.PlayOf(h).Context(), r.ifLeftOut(h, guard.String()))
	if r.Release == "" && slices.Contains(r.found.present, r.to.name) {
		h.Task(r.added())
	}
	if r.found.otherSecrets {
		h.Task(r.concealReleases(h.Host))
	}
	r.concealSecretFiles(h)
	if _, isHTTP := r.Health.(condition.HTTP); isHTTP && r.found.lacksCurl { // otherwise a good release would be rolled back
		h.Task(expect.That{Condition: condition.Command{Name: "curl is installed", Script: "command -v curl || { echo 'the health check needs the package curl'; exit 1; }"}})
	}
	targets := r.linkTargets(r.files)
	if len(targets.Links) > 0 {
		h.Task(targets)
	}
	h.Task(user.Group{Name: r.Name, System: true})
	h.Task(account{Name: r.Name})
	for _, t := range installation {
		h.Task(t).Notify(r.restart(h)) // it may repair the running release
	}
	r.flushOthers(h)

	switch {
	case len(r.found.healthy) == 0:
		h.Try(r.testAndActivate).Rollback(r.withdraw)
	case r.isLatest(): // it has been healthy here, so an older release would not help
		if r.found.otherProcess && !r.found.unfinished { // no file will change
			h.Task(command.Run{Name: "replace the process of another release of " + r.Name, Script: "true"}).Notify(r.restart(h))
		}
		h.AddError(r.activate(h))
	case r.found.unfinished:
		h.Try(r.testAndActivate).Rollback(r.revert)
	default:
		h.Task(r.dropIns()) // it can now compare the release's values; outside the block, whose rollback restarts the service
		h.Try(r.activate).Rollback(r.revert)
	}

	if r.Release == "" {
		h.Task(r.saveHealth(r.to.name))
	}
	h.Task(r.saveHistory(history))
	for _, name := range r.found.present {
		if !slices.Contains(history, name) {
			h.Task(file.Absent{Path: r.dir(name), Recursive: true})
		}
	}
	if r.isLatest() && r.found.unfinished { // the unchecked release had to be replaced first
		h.Task(r.dropIns())
	}
	r.testLaterWork(h)
}

// outage lets the host go first if its service may be down, and get a warning if the run leaves it so.
func (r rollout) outage() program.Outage {
	isUnfinished := r.found.unfinished || r.found.otherProcess
	o := program.Outage{
		Warning:    "a release of " + r.Name + " is still unfinished, so its service may be down; apply again",
		Down:       r.found.down,
		Unfinished: isUnfinished,
		Repeats:    slices.Contains(r.found.inUse, r.to.name) && !slices.Contains(r.found.healthyNames(), r.to.name),
		Begins:     []string{systemd.UnitFile{Name: r.unitName()}.String()},
		Ends: []string{
			healthy{service: r.Service}.await().String(),
			healthy{service: r.Service, again: true}.await().String(),
			r.unlink().String(),
		},
	}
	if r.found.down && !isUnfinished {
		o.Warning = r.Name + " was not running before this run, and has not become healthy"
	}
	return o
}

func (r rollout) unlink() tasks.Task { return file.Absent{Path: r.currentLink()} }

func (r rollout) isLatest() bool {
	return len(r.found.healthy) > 0 && r.found.healthy[0].name == r.to.name
}

func (s Service) saveHistory(names []string) tasks.Task {
	return file.Content{Path: s.historyFile(), Body: historyText(names), Mode: 0o644, Owner: root}
}

// ifLeftOut says what a filter means for the work of an earlier run, if it leaves out a task of the service.
func (r rollout) ifLeftOut(h *recipes.Host, task string) program.LeftOut {
	found := r.found
	unfinished := "a release of " + r.Name + " is unfinished, and this run leaves it out"
	rule := program.LeftOut{Host: h.Name, Task: task}
	if found.unfinished || found.otherProcess {
		rule.Warning = unfinished + ", so its service may be down"
	}
	switch {
	case found.unfinished: // a restart would start a release that nothing checks or takes back
		rule.HoldsBack = r.owns
		rule.Why = unfinished
	case found.overridden: // a restart would apply a drop-in that a full run refuses
		rule.HoldsBack = r.owns
		rule.Why = "a drop-in overrides the release of " + r.Name + ", and this run leaves the service out"
	}
	isUpdatePending := slices.Contains(found.updates, program.UpdateMarker(h.Rolling.Name).File())
	finishesWork := isUpdatePending || found.restartPending && !found.unfinished
	switch {
	case finishesWork && len(found.healthy) > 0:
		rule.Instead = healthy{service: r.Service, release: found.healthy[0].name, saved: true}.await()
	case finishesWork && found.unfinished: // it has no health check on the host yet, so this fails
		rule.Instead = healthy{service: r.Service, release: r.to.name, saved: true}.await()
	}
	return rule
}

func (s Service) restartName() string { return "restart " + s.Name }

func (r rollout) restart(h *recipes.Host) *recipes.Handler {
	return h.Handler(r.restartName(), systemd.Restart(r.unitName()))
}

func (r rollout) switchTo(h *recipes.Host, to release) {
	install, start := r.unitTasks(h, to)
	h.Task(install).Notify(r.restart(h))
	h.Task(file.Link{Path: r.currentLink(), Target: "releases/" + to.name + filesDir}).Notify(r.restart(h))
	h.Task(r.enable()) // on its own, so that a crash is left to the wait, which shows the log
	h.Flush()
	h.Task(start)
}

func (r rollout) unitTasks(h *recipes.Host, to release) (install, start tasks.Task) {
	unit := systemd.UnitFile{Name: r.unitName(), Body: to.unit}
	started := systemd.Unit{Name: r.unitName(), State: systemd.Started}
	if isSimulated(h) {
		return sampledUnitFile{unit}, sampledStart{started}
	}
	return unit, started
}

func (r rollout) testAndActivate(h *recipes.Host) error {
	h.Task(r.dropIns())
	return r.activate(h)
}

func (r rollout) activate(h *recipes.Host) error {
	r.switchTo(h, r.to)
	h.Task(healthy{service: r.Service, release: r.to.name, saved: r.Release != ""}.await())
	return nil
}

func (r rollout) revert(h *recipes.Host) error {
	last := r.found.healthy[0]
	r.switchTo(h, last)
	h.Task(healthy{service: r.Service, release: last.name, saved: true, again: true}.await())
	return nil
}

// withdraw is the rollback of a first release.
func (r rollout) withdraw(h *recipes.Host) error {
	h.Task(systemd.Off(r.unitName()))
	h.Task(systemd.UnitFile{Name: r.unitName(), Absent: true})
	h.Task(r.unlink())
	for _, hd := range h.Handlers {
		if r.restartedBy(hd.Action) { // a script stays pending, since the next release may need its work
			h.Task(dropped{Handler: hd.Name})
		}
	}
	return nil
}
