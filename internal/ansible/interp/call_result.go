package interp

import (
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// moduleResult is what a module has returned, on its way to the result that register stores.
type moduleResult struct {
	call *call
	raw  module.Result // may be nil
	err  error
}

// limitToKnown drops or corrects what the module has said about steps that have not really run.
func (r *moduleResult) limitToKnown() {
	c := r.call
	inChain := c.ahead != nil && c.ahead.certain
	if inChain && c.isEdit && c.planned && r.err == nil { // some keys are only what a check would show
		r.raw = nil
	}
	if c.outcomeAssumed { // the host verifies only these keys, so others, such as the times, become unknown
		c.planned = true
		maps.DeleteFunc(r.raw, func(key string, _ any) bool { return key != "rc" && key != "stdout" && key != "stderr" })
	}
	if c.commandSkipped && r.err == nil {
		skipped := module.Result{"changed": false, "skipped": true, "msg": "the command does not run in check mode"}
		maps.Copy(skipped, r.raw)
		r.raw = skipped
	}
}

// complete returns the result with the keys that Ansible adds to that of any module.
func (r *moduleResult) complete() *jinja.Dict {
	c := r.call
	result := jinja.FromGo(map[string]any(r.raw)).(*jinja.Dict)
	if r.raw != nil && !c.planned {
		c.addJob(result)
	}
	if _, set := r.raw["changed"]; !set || c.restored {
		result.Set("changed", c.changes || c.restored)
	}
	failureIsUnknown := c.mayFailInRun && c.ignoresErrors()
	if _, set := r.raw["failed"]; !set && !failureIsUnknown {
		result.Set("failed", r.err != nil)
	}
	if _, set := r.raw["msg"]; !set && r.err != nil {
		result.Set("msg", r.err.Error())
	}
	if len(c.warnings) > 0 {
		result.Set("warnings", c.warnings)
	}
	c.addDeprecations(result)
	addCause(result, r.err)
	addLines(result)
	if r.err != nil {
		c.run.vars.NoteResult("a failed task", result, []string{"exception"})
	} else if c.bridged == nil {
		c.run.vars.NoteResult(c.task.Module, result, c.run.modules[c.task.Module].Lacks)
	}
	return result
}

// defineFacts gives the host the facts in the complete result. An action, such as set_fact, has defined its own.
func (r *moduleResult) defineFacts(result *jinja.Dict) {
	c := r.call
	found, _ := result.Lookup("ansible_facts")
	facts, hasFacts := found.(*jinja.Dict)
	isAction := c.run.actions[c.task.Module].run != nil && c.bridged == nil
	if !hasFacts || r.err != nil || isAction {
		return
	}
	present := c.repeatDateTime(facts)
	c.define(func(s vars.State) vars.State { return s.WithFacts(facts) })
	c.definePresent(present)
}

// addCause adds the keys by which a playbook tells kinds of failure apart.
func addCause(result *jinja.Dict, err error) {
	if f, ok := errors.AsType[*program.Failure](err); ok && f.Timeout > 0 {
		result.Set("timedout", jinja.DictOf("period", int64(f.Timeout.Seconds())))
		result.Set("msg", "Timed out after "+inSeconds(f.Timeout))
	}
	if errors.As(err, new(invalidError)) && !isUnknown(err) {
		result.Set("exception", err.Error())
	}
}

// isPolled reports whether the call has async, and waits for its job.
func isPolled(c *call) bool {
	k := keyword.Evaluator{View: c.view}
	return k.Seconds(c.task.Async, 0) > 0 && k.Number(c.task.Poll, 1) != 0
}

// addJob adds the keys of a finished job to the result of a task that has async and is polled.
// No file has its ID, as in Ansible once the job is over.
func (c *call) addJob(result *jinja.Dict) {
	if isPolled(c) {
		result.Set("started", true)
		result.Set("finished", true)
		id := fmt.Sprintf("j%d.%d", crc32.ChecksumIEEE([]byte(c.host+c.id)), os.Getpid())
		result.Set("ansible_job_id", id)
		result.Set("results_file", "~/.ansible_async/"+id)
	}
}

func inSeconds(d time.Duration) string {
	if d == time.Second {
		return "1 second"
	}
	return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) + " seconds"
}

// addDeprecations lists the conditions that a later Ansible will refuse. hrun goes on
// accepting them, so it does not warn.
func (c *call) addDeprecations(result *jinja.Dict) {
	conditions := c.scope.keywords.When
	for _, args := range c.task.Args {
		if that, ok := args.Get("that"); ok && c.task.Module == "assert" {
			conditions = append(extend(conditions, that.Items...), that)
		}
	}
	for _, n := range conditions {
		if text := strings.TrimSpace(n.Text); strings.HasPrefix(text, "{{") && strings.HasSuffix(text, "}}") && !c.namesCondition(n) {
			msg := n.Place.String() + ": a condition is an expression already; remove the {{ }} delimiters around it"
			result.Set("deprecations", []any{jinja.DictOf("msg", msg)})
			return
		}
	}
}

// namesCondition reports whether a template is a variable that holds conditions, not a result.
func (c *call) namesCondition(n value.Node) bool {
	if jinja.Reference(n.Text) == "" {
		return false
	}
	v, _ := c.view.Value(n)
	_, isBool := v.(bool)
	return !isBool
}

// written returns a condition as results repeat it.
func written(condition *value.Node) any {
	if b, ok := value.ParseBool(condition.Text); ok && condition.Typed().Kind == value.Boolean {
		return b
	}
	return condition.Text
}

// addLines adds stdout_lines and stderr_lines to a result that has the text.
func addLines(result *jinja.Dict) {
	for _, stream := range []string{"stdout", "stderr"} {
		v, _ := result.Lookup(stream)
		text, ok := v.(string)
		if _, has := result.Lookup(stream + "_lines"); !ok || has {
			continue
		}
		lines := []any{}
		for line := range strings.Lines(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)) {
			lines = append(lines, strings.TrimSuffix(line, "\n"))
		}
		result.Set(stream+"_lines", lines)
	}
}

// show returns a value on one line: text as it is, and everything else as Jinja prints it.
func show(v any) (string, error) {
	text, err := jinja.String(v)
	return strings.ReplaceAll(strings.TrimRight(text, "\n"), "\n", " | "), err
}

var errTruncated = errors.New("the task has printed more than 16 MiB, which is all that hrun keeps; write the output to a file, and fetch that")

// readsResult reports whether the playbook can see the call's result.
func (c *call) readsResult() bool {
	t := c.task
	return t.Register != nil || len(t.Until) > 0 || !keyword.IsConstant(t.ChangedWhen) || !keyword.IsConstant(t.FailedWhen)
}

// refuseTruncated fails a call whose output was too long, so that no playbook takes a part for all of it.
// Only a command whose result nothing reads can do without the rest.
func (c *call) refuseTruncated(o module.Outcome, err error) (module.Outcome, error) {
	switch command := c.run.modules[c.task.Module].Command && c.bridged == nil; {
	case command && !c.readsResult():
		c.warn("the command has printed more than 16 MiB, and the rest is not shown")
		return o, err
	case !command && err != nil:
		return o, err
	}
	return module.Outcome{Changed: o.Changed}, invalidError{errTruncated}
}
