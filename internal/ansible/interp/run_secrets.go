package interp

import (
	"fmt"
	"maps"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
)

// What a task defines may be secret, although nothing declares it so:
//
//	- {command: vault read db, register: token, no_log: true}
//	- {debug: {msg: "logging in with {{ token.stdout }}"}}
//
// Package vars follows such a value in two ways: by its text, which is masked in all output, and by the
// marks of the variables that are made of it. A result is searched before anything of it is shown.

// infer has a secret masked in what the run shows.
func (r *Run) infer(text string, k secret.Kind) {
	if k.Certain() && (r.options.Infer != nil || r.engine() == nil) {
		r.conceal(text)
		return
	}
	if r.options.Infer != nil {
		r.options.Infer(text)
		return
	}
	r.mu.Lock()
	d := r.driver
	if d == nil {
		r.inferred = append(r.inferred, secret.Entry{Text: text, Kind: k})
	}
	r.mu.Unlock()
	if d != nil {
		d.Infer(text, k)
	}
}

// drive makes a host's driver the run's, and gives it the secrets that were inferred before any host had started.
func (r *Run) drive(d program.Driver) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.inferred {
		d.Infer(s.Text, s.Kind)
	}
	r.driver = d
	r.inferred = nil
}

// inferResult searches the result of a call for secrets, before anything of it is shown.
func inferResult(c *call, result *jinja.Dict, hidden bool, parts int) (marks vars.Marks) {
	v := c.run.vars
	t := c.task
	kind := vars.InferredKind(hidden)
	ofResult := secret.NoEvidence
	ofVariables := secret.NoEvidence
	if hidden || t.Register != nil && v.IsSecretName(t.Register.Text) {
		ofResult = secret.Incidental
		ofVariables = secret.Unlogged
	}
	if hidden && t.Module == "include_vars" { // they are evaluated when they are read
		for _, name := range c.defined {
			v.Suspect(name, secret.Unlogged)
		}
	}
	kept := t.Register != nil || c.failed || t.Module == "add_host"
	if kept && c.item != nil {
		marks |= v.Infer(*c.item, ofResult, kind, parts)
	}
	for key, got := range result.All {
		switch name := fmt.Sprint(key); {
		case name == "ansible_facts" && !c.run.gathersFacts(t):
			marks |= v.Infer(got, ofVariables, kind, parts)
		case name == "ansible_facts", strings.HasSuffix(name, "_lines"):
		case kept:
			marks |= v.InferBelow(name, got, ofResult, kind, parts)
		}
	}
	return marks
}

// searchedParts returns how much of a call's result is searched at once. Each item of a loop over set_fact may
// have a longer copy of one value.
func searchedParts(c *call) int {
	if c.task.Module == "set_fact" && c.locals != nil {
		return vars.Sample
	}
	return vars.Whole
}

// IsSecretName is [vars.Run.IsSecretName], given the tasks so far.
func (s *Analysis) IsSecretName(name string) bool { return s.run.vars.IsSecretName(name) }

// withMarks returns the marks of some local variables, with others for some names. It does not modify them.
func withMarks(outer map[string]vars.Marks, marks vars.Marks, names ...string) map[string]vars.Marks {
	if marks == 0 && len(outer) == 0 {
		return nil
	}
	all := map[string]vars.Marks{}
	maps.Copy(all, outer)
	for _, name := range names {
		all[name] = marks
	}
	return all
}

// markDefined marks the variables that a call defines. The result may be nil.
func markDefined(c *call, result *jinja.Dict, marks vars.Marks) {
	if marks == 0 {
		return
	}
	names := append(registerNames(c.task), c.defined...)
	if c.failed {
		names = append(names, "ansible_failed_result")
	}
	for name := range dictAt(result, "ansible_facts").All {
		names = append(names, fmt.Sprint(name))
		if c.run.actions[c.task.Module].run == nil || c.cacheable {
			names = append(names, "ansible_facts", "ansible_"+fmt.Sprint(name))
		}
	}
	for _, name := range names {
		c.run.vars.Mark(name, marks)
	}
	if len(names) > 0 && marks.Has(vars.Withheld) && c.onWorker() {
		c.publish(c.run.message(sentMarks).Texts(names).Number(int(marks)))
	}
}

// registerNames returns the names under which a task registers its result, or parts of it.
func registerNames(t *project.Task) (names []string) {
	if t.Register == nil {
		return nil
	}
	for _, projection := range t.Register.Pairs {
		names = append(names, projection.Key)
	}
	return append(names, t.Register.Text)
}
