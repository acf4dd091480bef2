package facts

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/login"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/spelling"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// subset is a group of facts that gather_subset can name. To keep the probe cheap, one process
// reads the files of all subsets, and one their links.
type subset struct {
	names   string // its own, and those of facts that stand for it
	minimal bool
	needs   string // other subsets

	files, paths, links string // shell patterns
	script              sh.Script
	parse               func(r *report, facts object)
}

// subsets returns all subsets, each after those that it needs.
func subsets() []subset {
	return slices.Concat(systemSubsets(), []subset{distributionSubset(), lsbSubset(), packageManagerSubset(),
		serviceManagerSubset(), localSubset(), hardwareSubset(), networkSubset(), virtualSubset(),
	}, initiatorSubsets())
}

// missingSubset reports whether Ansible has a subset whose facts hrun does not gather.
func missingSubset(name string) bool {
	return slices.Contains([]string{"facter", "ohai", "caps", "system_capabilities", "system_capabilities_enforced"}, strings.TrimSpace(name))
}

// choose returns the subsets that gather_subset selects.
func choose(words []string) ([]subset, error) {
	all := subsets()
	find := func(name string) int {
		return slices.IndexFunc(all, func(s subset) bool { return slices.Contains(strings.Fields(s.names), name) })
	}
	wanted, named, excluded := make([]bool, len(all)), make([]bool, len(all)), make([]bool, len(all))
	for _, word := range append([]string{"min"}, words...) {
		name, not := strings.CutPrefix(strings.TrimSpace(word), "!")
		at := find(name)
		if at < 0 && !not && name != "all" && name != "min" && !missingSubset(name) {
			var known []string
			for _, s := range all {
				known = append(known, strings.Fields(s.names)...)
			}
			return nil, fmt.Errorf("gather_subset: there is no subset %q%s", name, spelling.Suggestion(spelling.Nearest(name, known)))
		}
		for i, s := range all {
			switch {
			case not:
				excluded[i] = excluded[i] || i == at || name == "min" && s.minimal || name == "all" && !s.minimal
			case i == at:
				named[i] = true
			default:
				wanted[i] = wanted[i] || name == "all" || name == "min" && s.minimal
			}
		}
	}
	var chosen []subset
	for i, s := range slices.Backward(all) {
		if named[i] || wanted[i] && !excluded[i] {
			chosen = append(chosen, s)
			for _, name := range strings.Fields(s.needs) {
				named[find(name)] = true
			}
		}
	}
	slices.Reverse(chosen)
	return chosen, nil
}

// probe returns the script for some subsets. Whatever a host lacks or hides is left out, as
// Ansible does, but the tools that read files must work.
func probe(chosen []subset, variables sh.Script) sh.Script {
	var files, paths, links []string
	var scripts sh.Script
	for _, s := range chosen {
		files, paths, links = append(files, strings.Fields(s.files)...), append(paths, strings.Fields(s.paths)...), append(links, strings.Fields(s.links)...)
		scripts += s.script
	}
	list := func(all []string) sh.Script {
		slices.Sort(all)
		return sh.Script(strings.Join(slices.Compact(all), " "))
	}
	script := sectioned + variables + `
has grep || { echo 'grep is missing' >&2; exit 127; }
exec 2>/dev/null
if has timeout; then limited() { timeout -s KILL "$limit" "$@"; }; else limited() { "$@"; }; fi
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
	return script + scripts + "section end"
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
	for _, word := range words {
		if missingSubset(word) {
			c.Warn("setup does not gather the subset " + word)
		}
	}
	var python string
	if v, _, err := c.Var("ansible_python_interpreter"); err == nil {
		python, _ = v.(string)
	}
	directory := cmp.Or(c.String("fact_path"), "/etc/ansible/facts.d")
	task := reading{Title: "facts", Script: probe(chosen, sh.Script("limit="+strconv.Itoa(max(1, c.Int("gather_timeout", 10))))+
		" python="+sh.Word(python)+" local_facts="+login.Word(directory))}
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
	r, found := parseReport(o.After), object{}
	for _, s := range chosen {
		s.parse(r, found)
	}
	if _, stale := r.text[outdated]; stale {
		found["local"] = jinja.Unknown{Cause: "the change in " + directory}
	}
	facts := object{"gather_subset": words, "module_setup": true}
	for name, v := range found {
		facts["ansible_"+strings.ReplaceAll(name, "-", "_")] = v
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

func matches(pattern, name string) bool {
	ok, _ := path.Match(strings.ReplaceAll(strings.TrimSpace(pattern), "[!", "[^"), name)
	return ok
}
