package facts

import (
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Probe returns the script of setup without arguments, for a caller that runs no modules.
func Probe() sh.Script {
	return probe(subsets(), "limit=10 python='' local_facts=/etc/ansible/facts.d")
}

// Parse returns the facts in the output of [Probe], under their full names.
func Parse(output string) *jinja.Dict {
	facts := object{"gather_subset": []string{"all"}, "module_setup": true}
	describe(parseReport(output), subsets(), facts)
	return jinja.FromGo(facts).(*jinja.Dict)
}
