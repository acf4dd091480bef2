package rollback

import (
	"cmp"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// keeping is a file's task that first keeps the previous files, unless the node has
// no configuration yet.
type keeping struct {
	tasks.Task
	Store store
}

// Plan leaves no links behind if the change is rejected.
func (k keeping) Plan(got string) (tasks.Change, error) {
	c, err := k.Task.Plan(got)
	for i, step := range c.Steps {
		if step.Do == ":" { // it only shows a new file's mode, and that file is not a previous one
			continue
		}
		c.Steps[i].Do = k.Store.keep() + "\n" + sh.Subshell(step.Do) + ` || { hrun_status=$?; [ -z "$hrun_kept" ] || ` + sh.Group(k.Store.drop()) + `; exit $hrun_status; }`
	}
	return c, err
}

// Effects delegates to the wrapped task.
func (k keeping) Effects(got string) tasks.Effects {
	e, _ := effect.Of(k.Task, got)
	return e
}

// Question delegates to the wrapped task.
func (k keeping) Question() tasks.Question { return tasks.QuestionOf(k.Task) }

// Sample delegates to the wrapped task.
func (k keeping) Sample() (before, after string) {
	if s, ok := k.Task.(tasks.Sampler); ok {
		return s.Sample()
	}
	return "", ""
}

// Secrets delegates to the wrapped task.
func (k keeping) Secrets() []sh.Secret {
	if s, ok := k.Task.(tasks.Secretive); ok {
		return s.Secrets()
	}
	return nil
}

// recording is a reload that, if it fails, restores the previous files and records why.
type recording struct {
	tasks.Action
	Store store
}

// Do fails only if there are no other files to go back to, or no room for the record.
func (r recording) Do() sh.Script {
	return `said=$( ` + sh.Subshell(r.Action.Do()) + ` 2>&1) && {
	if ` + r.Store.kept() + ` && ` + r.running() + `; then touch ` + r.Store.note(inUse) + `; fi
	exec rm -f ` + record + `
}
if ` + r.Store.kept() + `; then
	refused=$(` + r.Store.checksum() + `)
	` + r.Store.refuse() + `
	recorded=$?
	` + r.Store.restore("") + ` && [ $recorded = 0 ] && [ "$refused" != "$(` + r.Store.checksum() + `)" ] && exit 0
fi
printf '%s\n' "$said" >&2
exit 1`
}

// running succeeds if haproxy runs here, because a reload also succeeds where it does
// not. Only a running one needs a reload for a change that is in progress.
func (r recording) running() sh.Script {
	return sh.Subshell(r.paidAtOnce()+"\n[ $? = 1 ]") + " >/dev/null 2>&1"
}

// paidAtOnce is Paid for a change that is in progress.
func (r recording) paidAtOnce() sh.Script {
	return "read -r owed_boot </proc/sys/kernel/random/boot_id; owed_at=-\n" + sh.Subshell(cmp.Or(r.Paid(), "false"))
}

// Idle implements [program.Idler]. If planned changes start haproxy, they do so after it has
// its new files.
func (r recording) Idle() sh.Script {
	return "if " + r.paidAtOnce() + " >/dev/null 2>&1; then echo 'haproxy does not run here, so there is nothing to reload'; fi"
}

// Fits delegates to the wrapped action.
func (r recording) Fits() sh.Script {
	if refuser, ok := r.Action.(tasks.Refuser); ok {
		return refuser.Fits()
	}
	return ":"
}

// restoring goes back to the previous files if a node has refused the new ones, and
// holds them if a node still might.
type restoring struct {
	Store     store
	RefusedBy []string
	Good      string // checksum of the files that a refusing node went back to
	Hold      string // excluded, failed, or empty if all nodes have taken part
	Reload    *recipes.Handler
	Revive    sh.Script
}

func (restoring) String() string { return "rollback of haproxy's files" }

// Housekeeping is true unless it restores the files; see [program.IsHousekeeping].
func (r restoring) Housekeeping() bool { return len(r.RefusedBy) == 0 }

// Reasons to hold the previous files.
const (
	excluded = "a node is outside the limit"
	failed   = "a node has failed"
)

// Probe prints "kept" if there are previous files, and then why they are held.
func (r restoring) Probe() sh.Script {
	return "! " + r.Store.kept() + " || { echo kept; cat " + r.Store.note(hold) + " 2>/dev/null || :; }"
}

// Plan makes the reload pending first, because haproxy may run with the new files here.
func (r restoring) Plan(got string) (c tasks.Change, err error) {
	if got == "" {
		return c, nil
	}
	if len(r.RefusedBy) == 0 {
		const none = "no"
		do := "rm -f " + r.Store.note(hold)
		if r.Hold != "" {
			do = sh.Cmd("echo", r.Hold) + " >" + r.Store.note(hold)
		}
		c.Differ("keep the copy", cmp.Or(strings.TrimSpace(strings.TrimPrefix(got, "kept")), none), cmp.Or(r.Hold, none), do)
		return c, nil
	}
	reload, err := program.Marker{Name: r.Reload.Name, Action: r.Reload.Action}.Plan(program.Pending)
	c.Differ("files", "refused by "+strings.Join(r.RefusedBy, ", "), "previous", sh.Lines(
		sh.Subshell(program.MarkPending([]program.Marker{{Name: r.Reload.Name}}, r.Store.restore(r.Good), "false")),
		reload.Script(),
		sh.Subshell("! grep -qs 'haproxy has exited' "+record+" || "+sh.Group(r.Revive)+"\n:"),
		sh.Group(r.Store.drop()),
	))
	return c, err
}

// Sample simulates a node without previous files.
func (restoring) Sample() (before, after string) { return "", "" }

// drop removes the previous files, among which may be replaced private keys, unless
// they are held.
type drop struct{ Store store }

func (d drop) Do() sh.Script {
	return "[ -e " + d.Store.note(hold) + " ] || " + sh.Group(d.Store.drop())
}

func (d drop) Paid() sh.Script { return "! " + d.Store.kept() }

// Housekeeping is true; see [program.IsHousekeeping].
func (drop) Housekeeping() bool { return true }

// postponing leaves the decision to the next run if a node has failed. It does not for a
// node outside the limit, because every run with that limit would then report a change.
type postponing struct{ Store store }

func (postponing) String() string { return "decision on haproxy's rollback copy" }

// Housekeeping is true; see [program.IsHousekeeping].
func (postponing) Housekeeping() bool { return true }

// Probe prints why the previous files are held, or nothing.
func (p postponing) Probe() sh.Script { return "cat " + p.Store.note(hold) + " 2>/dev/null || :" }

// Plan makes the handler pending again.
func (p postponing) Plan(got string) (c tasks.Change, err error) {
	if strings.TrimSpace(got) == failed {
		c.Differ("state", failed, "left to the next run", program.MarkPending([]program.Marker{{Name: settling}}, "rm -f "+p.Store.note(hold), "false"))
	}
	return c, nil
}

// Sample simulates a node without previous files.
func (postponing) Sample() (before, after string) { return "", "" }

// accepted fails on a node that has refused the files.
type accepted struct{ Store store }

func (accepted) String() string { return "reload of haproxy" }

// Probe prints the refusal, or nothing.
func (a accepted) Probe() sh.Script { return a.Store.refusal() }

// Question implements [tasks.Questioner].
func (a accepted) Question() tasks.Question {
	return tasks.Question{Probe: a.Probe(), Answer: a.Probe()}
}

// Plan quotes the last line, which has the agent's summary.
func (accepted) Plan(got string) (c tasks.Change, err error) {
	got = strings.TrimSpace(got)
	if got == "" {
		return c, nil
	}
	why := strings.TrimPrefix(got[strings.LastIndexByte(got, '\n')+1:], "ocf-exit-reason:")
	return c, health.Faults{{What: why, Remedy: "haproxy has its previous files again, but the firewall and the VIPs were not rolled back, so clients may not be served: " +
		"apply the previous parameters now, and then correct the new ones"}}
}

// Sample simulates a node that has refused nothing.
func (accepted) Sample() (before, after string) { return "", "" }
