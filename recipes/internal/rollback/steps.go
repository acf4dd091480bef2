package rollback

import (
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/health"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// keeping is a file's task that first keeps the previous files, unless an earlier
// change has, or the node has no configuration yet.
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
		c.Steps[i].Do = `hrun_kept=
if ! ` + k.Store.kept() + ` && [ -e ` + sh.Word(k.Store.Dir+"/"+config) + ` ]; then
` + k.Store.keep() + ` || exit
hrun_kept=now
fi
` + sh.Subshell(step.Do) + ` || { hrun_status=$?; [ -z "$hrun_kept" ] || ` + sh.Group(k.Store.drop()) + `; exit $hrun_status; }`
	}
	return c, err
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
	return `said=$( ` + sh.Subshell(r.Action.Do()) + ` 2>&1) && exec rm -f ` + record + `
if ` + r.Store.kept() + `; then
	refused=$(` + r.Store.checksum() + `)
	` + r.Store.refuse() + `
	recorded=$?
	` + r.Store.restore() + ` && [ $recorded = 0 ] && [ "$refused" != "$(` + r.Store.checksum() + `)" ] && exit 0
fi
printf '%s\n' "$said" >&2
exit 1`
}

// Fits delegates to the wrapped action.
func (r recording) Fits() sh.Script {
	if refuser, ok := r.Action.(tasks.Refuser); ok {
		return refuser.Fits()
	}
	return ":"
}

// restoring goes back to the previous files if a node has refused the new ones.
type restoring struct {
	Store     store
	RefusedBy []string
	Reload    *recipes.Handler
	Revive    sh.Script
}

func (restoring) String() string { return "rollback of haproxy's files" }

// Probe prints "kept" if there are previous files.
func (r restoring) Probe() sh.Script { return "! " + r.Store.kept() + " || echo kept" }

// Plan makes the reload pending first, because haproxy may run with the new files here.
func (r restoring) Plan(got string) (c tasks.Change, err error) {
	if got == "" || len(r.RefusedBy) == 0 {
		return c, nil
	}
	reload, err := recipes.Debt{Handler: r.Reload}.Plan(recipes.Owed)
	c.Differ("files", "refused by "+strings.Join(r.RefusedBy, ", "), "previous", sh.Lines(
		sh.Subshell(recipes.Owe([]*recipes.Handler{r.Reload}, r.Store.restore(), "false")),
		reload.Script(),
		sh.Subshell("! grep -qs 'haproxy has exited' "+record+" || "+sh.Group(r.Revive)+"\n:"),
		sh.Group(r.Store.drop()),
	))
	return c, err
}

// Sample simulates a node without previous files.
func (restoring) Sample() (before, after string) { return "", "" }

// drop removes the previous files, among which may be replaced private keys.
type drop struct{ Store store }

func (d drop) Do() sh.Script { return d.Store.drop() }

func (d drop) Paid() sh.Script { return "! " + d.Store.kept() }

// accepted fails on a node that has refused the files.
type accepted struct{ Store store }

func (accepted) String() string { return "reload of haproxy" }

// Probe prints haproxy's reason, or nothing.
func (a accepted) Probe() sh.Script { return a.Store.refusal() }

// Question implements [tasks.Questioner].
func (a accepted) Question() tasks.Question {
	return tasks.Question{Probe: a.Probe(), Answer: a.Probe()}
}

// Plan quotes the last line, which has the agent's summary.
func (accepted) Plan(got string) (c tasks.Change, err error) {
	if got = strings.TrimSpace(got); got == "" {
		return c, nil
	}
	why := strings.TrimPrefix(got[strings.LastIndexByte(got, '\n')+1:], "ocf-exit-reason:")
	return c, health.Faults{{What: why, Remedy: "the nodes have their previous files again; correct the proxy's parameters, and apply again"}}
}

// Sample simulates a node that has refused nothing.
func (accepted) Sample() (before, after string) { return "", "" }
