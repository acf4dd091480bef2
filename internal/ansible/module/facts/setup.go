package facts

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// subset is a group of facts that gather_subset can name. To keep the probe cheap, one process
// reads the files of all subsets, and one their links.
type subset struct {
	names   string // its own, and those of facts that stand for it
	minimal bool
	needs   string // other subsets
	prefix  string // of its facts, unless that is "ansible_"

	files, paths, links string // shell patterns
	programs            string // for [report.has]
	script              sh.Script
	parse               func(r *report, facts object)
}

// subsets returns all subsets, each after those that it needs.
func subsets() []subset {
	return slices.Concat(systemSubsets(), []subset{distributionSubset(), lsbSubset(), packageManagerSubset(),
		serviceManagerSubset(), localSubset(), hardwareSubset(), networkSubset(), virtualSubset(),
	}, initiatorSubsets(), foreignSubsets())
}

// choose returns the subsets that gather_subset selects. As in Ansible, one is gathered as long as
// any of its names is selected, so "!mounts" excludes nothing.
func choose(words []string) ([]subset, error) {
	all := subsets()
	var known, minimal []string
	aliases := map[string][]string{}
	for _, s := range all {
		names := strings.Fields(s.names)
		known, aliases[names[0]] = append(known, names...), names[1:]
		if s.minimal {
			minimal = append(minimal, names[0])
		}
	}
	wanted, named, excluded := slices.Clone(minimal), []string{}, []string{}
	for _, word := range words {
		switch name, not := strings.CutPrefix(strings.TrimSpace(word), "!"); {
		case not && name == "min":
			excluded = append(excluded, minimal...)
		case not && name == "all":
			others := slices.DeleteFunc(slices.Clone(known), func(name string) bool { return slices.Contains(minimal, name) })
			excluded = append(excluded, others...)
		case not:
			excluded = append(append(excluded, name), aliases[name]...)
		case name == "all":
			wanted = known
		case slices.Contains(known, name):
			named = append(named, name)
		case name != "min":
			return nil, fmt.Errorf("gather_subset: there is no subset %q%s", name, spelling.Suggestion(spelling.Nearest(name, known)))
		}
	}
	selected := func(name string) bool {
		return slices.Contains(named, name) || slices.Contains(wanted, name) && !slices.Contains(excluded, name)
	}
	var chosen []subset
	for _, s := range slices.Backward(all) {
		if slices.ContainsFunc(strings.Fields(s.names), selected) {
			chosen, named = append(chosen, s), append(named, strings.Fields(s.needs)...)
		}
	}
	slices.Reverse(chosen)
	return chosen, nil
}

// probe returns the script for some subsets. Whatever a host lacks or hides is left out, as
// Ansible does, but the tools that read files must work.
func probe(chosen []subset, variables sh.Script) sh.Script {
	var files, paths, links, programs []string
	var scripts sh.Script
	for _, s := range chosen {
		files, paths, links = append(files, strings.Fields(s.files)...), append(paths, strings.Fields(s.paths)...), append(links, strings.Fields(s.links)...)
		programs, scripts = append(programs, strings.Fields(s.programs)...), scripts+s.script
	}
	list := func(all []string) sh.Script {
		slices.Sort(all)
		return sh.Script(strings.Join(slices.Compact(all), " "))
	}
	// Python takes as long to start as all the rest does, so they run side by side.
	script := sectioned + variables + `
has grep || { echo 'grep is missing' >&2; exit 127; }
exec 2>/dev/null
if has timeout; then limited() { timeout -s KILL "$limit" "$@"; }; else limited() { "$@"; }; fi
{ ` + pythonScript + `} | { { :
`
	if len(files) > 0 {
		script += "section files\ngrep -sH '' " + list(files) + "\n"
	}
	if len(paths) > 0 {
		script += "section paths\nfor p in " + list(paths) + "; do [ -e \"$p\" ] && printf '%s\\n' \"$p\"; done\n"
	}
	if len(links) > 0 {
		script += "section links\nQUOTING_STYLE=literal ls -ldn " + list(links) + "\n"
	}
	if len(programs) > 0 {
		script += "section programs\nfor p in " + list(programs) + "; do has \"$p\" && echo \"$p\"; done\n"
	}
	return script + scripts + `} </dev/null
while IFS= read -r p; do printf '%s\n' "$p"; done
section end; }`
}

func setup(c *module.Call) (module.Result, error) {
	words := c.Strings("gather_subset")
	if len(words) == 0 {
		words = []string{"all"}
	}
	chosen, err := choose(words)
	if err != nil {
		return nil, err
	}
	var python string
	if v, _, err := c.Var("ansible_python_interpreter"); err == nil {
		python, _ = v.(string)
	}
	directory := cmp.Or(c.String("fact_path"), "/etc/ansible/facts.d")
	task := reading{Title: "facts", Script: probe(chosen, sh.Script("limit="+strconv.Itoa(max(1, c.Int("gather_timeout", 10))))+
		" python="+sh.Word(python)+" local_facts="+login.Word(directory))}
	task.Sources = sources(chosen)
	filters := slices.DeleteFunc(c.Strings("filter"), func(pattern string) bool { return pattern == "" })
	if slices.ContainsFunc(filters, func(pattern string) bool { return strings.Contains(pattern, "local") }) {
		task.Tentative, task.Reads = "an earlier task may add local facts", effect.Tree.Of(directory)
	} else if slices.ContainsFunc(chosen, func(s subset) bool { return s.names == "local" }) {
		task.Local = directory
	}
	o, err := c.Do(task)
	if err != nil {
		return nil, err
	}
	facts, r := object{"gather_subset": words, "module_setup": true}, parseReport(o.After)
	describe(r, chosen, facts)
	if _, stale := r.text[outdated]; stale {
		facts["ansible_local"] = jinja.Unknown{Cause: "the change in " + directory}
	}
	for name := range facts {
		if len(filters) > 0 && !slices.ContainsFunc(filters, func(pattern string) bool { return matches(pattern, name) || matches("ansible_"+pattern, name) }) {
			delete(facts, name)
		}
	}
	if executable := field(r.get("python"), 7); executable != "" && (python == "" || strings.HasPrefix(python, "auto")) {
		facts["discovered_interpreter_python"] = executable
	}
	return module.Result{"ansible_facts": facts}, nil
}

// describe adds the facts of the subsets, under their full names.
func describe(r *report, chosen []subset, facts object) {
	byPrefix := map[string]object{}
	for _, s := range chosen {
		prefix := cmp.Or(s.prefix, "ansible_")
		if byPrefix[prefix] == nil {
			byPrefix[prefix] = object{}
		}
		s.parse(r, byPrefix[prefix])
	}
	for prefix, found := range byPrefix {
		for name, v := range found {
			facts[prefix+strings.ReplaceAll(name, "-", "_")] = v
		}
	}
}

func matches(pattern, name string) bool {
	ok, _ := path.Match(strings.ReplaceAll(strings.TrimSpace(pattern), "[!", "[^"), name)
	return ok
}
