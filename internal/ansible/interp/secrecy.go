package interp

import (
	"fmt"
	"maps"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
)

// What a task defines may be secret. Package vars follows such a value in two ways: by its text, which is
// masked in all output, and by the marks of the variables that are made of it.

// infer has a secret masked in what the run shows.
func (r *Run) infer(line string) {
	if r.options.Infer != nil {
		r.options.Infer(line)
		return
	}
	r.mu.Lock()
	d := r.driver
	if d == nil {
		r.inferred = append(r.inferred, line)
	}
	r.mu.Unlock()
	if d != nil {
		d.Infer(line)
	}
}

// drive makes a host's driver the run's, and gives it the secrets that were inferred before any host had started.
func (r *Run) drive(d program.Driver) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, line := range r.inferred {
		d.Infer(line)
	}
	r.driver = d
	r.inferred = nil
}

// inferResult searches the result of a call for secrets, before anything of it is shown.
func inferResult(c *call, result *jinja.Dict, hidden bool, parts int) (marks vars.Marks) {
	v := c.run.vars
	t := c.task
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
		marks |= v.Infer(*c.item, ofResult, parts)
	}
	for key, got := range result.All {
		switch name := fmt.Sprint(key); {
		case name == "ansible_facts" && !c.run.gathersFacts(t):
			marks |= v.Infer(got, ofVariables, parts)
		case name == "ansible_facts", strings.HasSuffix(name, "_lines"):
		case kept:
			marks |= v.InferBelow(name, got, ofResult, parts)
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

// inferOptions takes the values of the options with no_log for secrets, at any depth of an argument spec.
func inferOptions(v *vars.Run, spec *jinja.Dict, given any) {
	if items, isList := jinja.List(given); isList {
		for _, item := range items {
			inferOptions(v, spec, item)
		}
		return
	}
	values, _ := given.(*jinja.Dict)
	for name, rules := range spec.All {
		rule, _ := rules.(*jinja.Dict)
		for _, alias := range optionNames(name, rule) {
			if hasNoLogRule(rule) {
				v.Infer(field(values, alias), secret.Named, vars.Whole)
			} else if inner, ok := field(rule, "options").(*jinja.Dict); ok {
				inferOptions(v, inner, field(values, alias))
			}
		}
	}
}

// IsSecretName is [vars.Run.IsSecretName], given the tasks so far.
func (s *Analysis) IsSecretName(name string) bool { return s.run.vars.IsSecretName(name) }

// analyzeOptions is what [validateArguments] does about secrets, for an [Analysis].
func analyzeOptions(c *call) {
	arguments, _ := c.knownArguments() // a run reports the error
	spec := dictAt(arguments, "argument_spec")
	given := &jinja.Dict{}
	suspectOptions(c.run.vars, spec)
	for name, rules := range spec.All {
		if rule, _ := rules.(*jinja.Dict); hasNoLogRule(rule) || hasNoLogBelow(rule) {
			v, _, _ := c.view.Var(fmt.Sprint(name)) // one that is not known has nothing to hide
			given.Set(name, v)
		}
	}
	inferOptions(c.run.vars, spec, withLocals(given, dictAt(arguments, "provided_arguments")))
}

// suspectOptions is like [inferOptions] for the variables of those options, whatever they are set to later.
func suspectOptions(v *vars.Run, spec *jinja.Dict) {
	for name, rules := range spec.All {
		rule, _ := rules.(*jinja.Dict)
		for _, alias := range optionNames(name, rule) {
			if hasNoLogRule(rule) {
				v.Suspect(alias, secret.Named)
				v.Mark(alias, vars.Withheld)
			} else if hasNoLogBelow(rule) {
				v.Mark(alias, vars.Password)
			}
		}
	}
}

func optionNames(name any, rule *jinja.Dict) []string {
	names := []string{fmt.Sprint(name)}
	aliases, _ := field(rule, "aliases").([]any)
	for _, alias := range aliases {
		names = append(names, fmt.Sprint(alias))
	}
	return names
}

func hasNoLogRule(rule *jinja.Dict) bool {
	on, _ := module.Bool(field(rule, "no_log"))
	return on
}

func hasNoLogBelow(rule *jinja.Dict) bool {
	inner, _ := field(rule, "options").(*jinja.Dict)
	for _, rules := range inner.All {
		if rule, _ := rules.(*jinja.Dict); hasNoLogRule(rule) || hasNoLogBelow(rule) {
			return true
		}
	}
	return false
}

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
		c.publish(c.run.message(sentMarks).texts(names).number(int(marks)))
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
