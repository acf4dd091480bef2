package lint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// definitions are the names that the inventory and the plays define, wherever and whenever they do.
type definitions struct {
	variables map[string][]definition
	patterns  []string        // of the variables whose names are partly templates
	groups    []string        // patterns of the groups and hosts that tasks add
	texts     map[string]bool // the keys and values within variables, and the constants of templates
	optional  map[string]bool // variables that something tests, or gives a default
	read      map[string]bool // variables that something reads
}

type definition struct {
	value value.Node
	from  origin
}

type origin int

const (
	fromDefaults origin = iota
	fromInventory
	fromPlay
	fromTask // the value is only known in the run
	fromLoop // the same, and only within the loop
)

func newDefinitions() *definitions {
	return &definitions{variables: map[string][]definition{}, texts: map[string]bool{}, optional: map[string]bool{}, read: map[string]bool{}}
}

// special returns the variables that Ansible itself defines, other than facts.
func special() []string {
	return strings.Fields(`
		_task environment group_names groups hostvars inventory_dir inventory_file inventory_hostname inventory_hostname_short
		play_hosts playbook_dir role_name role_names role_path role_uuid vars discovered_interpreter_python gather_subset module_setup
		template_destpath template_fullpath template_host template_mtime template_path template_run_date template_uid
		ansible_check_mode ansible_collection_name ansible_config_file ansible_connection ansible_delegated_vars
		ansible_dependent_role_names ansible_diff_mode ansible_facts ansible_failed_result ansible_failed_task ansible_forks
		ansible_host ansible_index_var ansible_inventory_sources ansible_limit ansible_loop ansible_loop_var ansible_managed
		ansible_parent_role_names ansible_parent_role_paths ansible_play_batch ansible_play_hosts ansible_play_hosts_all
		ansible_play_name ansible_play_role_names ansible_playbook_python ansible_port ansible_python_interpreter
		ansible_role_name ansible_role_names ansible_run_tags ansible_search_path ansible_skip_tags ansible_user
		ansible_verbosity ansible_version`)
}

func (k *review) define(name string, d definition) {
	if pattern := wildcards(name); pattern != name {
		if strings.Trim(pattern, "*_") != "" && !slices.Contains(k.patterns, pattern) {
			k.patterns = append(k.patterns, pattern)
		}
	} else if !slices.ContainsFunc(k.variables[name], func(other definition) bool { return other.from == d.from && other.value.Place == d.value.Place }) {
		k.variables[name] = append(k.variables[name], d)
		k.note(d.value, false)
		k.noteTexts(d.value)
	}
}

// defineAll defines the keys of mappings, which may be nil.
func (k *review) defineAll(from origin, mappings ...*value.Node) {
	for _, n := range mappings {
		if n == nil {
			continue
		}
		for _, e := range n.Pairs {
			k.define(e.Key, definition{e.Value, from})
		}
	}
}

func hasUnknownKeys(args value.Node) bool {
	return args.IsTemplate() || slices.ContainsFunc(args.Pairs, func(e value.Entry) bool { return strings.Trim(wildcards(e.Key), "*_") == "" })
}

// note records which names a node mentions.
func (k *review) note(n value.Node, condition bool) {
	for _, item := range n.Items {
		k.note(item, condition)
	}
	for _, e := range n.Pairs {
		k.note(e.Value, false)
	}
	if n.Kind == value.Text {
		k.uses(sourceOf(n, condition))
	}
}

func (k *review) noteTexts(n value.Node) {
	k.texts[n.Text] = true
	for _, item := range n.Items {
		k.noteTexts(item)
	}
	for _, e := range n.Pairs {
		k.texts[e.Key] = true
		k.noteTexts(e.Value)
	}
}

func sourceOf(n value.Node, condition bool) source {
	return source{text: n.Text, expression: condition && !n.IsTemplate()}
}

// uses parses a source once. It returns nil if that is plain text or invalid.
func (k *review) uses(s source) *jinja.Uses {
	if u, known := k.parsed[s]; known || !s.expression && !strings.Contains(s.text, "{{") && !strings.Contains(s.text, "{%") {
		return u
	}
	k.parsed[s] = nil
	t, err := s.parse()
	if err != nil {
		return nil
	}
	u := t.Uses()
	for _, use := range u.Variables {
		k.read[use.Name], k.optional[use.Name] = true, k.optional[use.Name] || use.Need == jinja.Optional
	}
	for _, text := range u.Texts {
		k.texts[text] = true
	}
	k.parsed[s] = &u
	return &u
}

// commentedGroup matches an optional group in a sample inventory, as INI or YAML.
var commentedGroup = lazyregexp.New(`(?m)^\s*[#;]\s*(?:\[([\w-]+)|([\w-]+):\s*$)`)

// maxOfFleet is how many values of an inventory's variable are kept. A fleet has one for each host.
const maxOfFleet = 8

func (k *review) readInventory() {
	files := map[string]bool{"": true}
	for _, name := range append(k.Roster.Names(), "localhost") {
		h, _ := k.Roster.Host(fmt.Sprint(name))
		if file := k.Roster.File(h); !files[file] {
			files[file] = true
			content, _ := input.File(context.Background(), file, project.MaxFileSize) // it may be a list of hosts
			for _, m := range commentedGroup().FindAllStringSubmatch(string(content), -1) {
				k.texts[m[1]+m[2]] = true
			}
		}
		for key := range h.Vars {
			if len(k.variables[key]) < maxOfFleet {
				k.define(key, definition{k.Roster.Written(h, key), fromInventory})
			}
		}
	}
}

// scanAll finds what the plays define.
func (k *review) scanAll(plays []*project.Play) {
	for known := -1; known != len(k.variables); { // a variable may name a role that defines more
		known = len(k.variables)
		for _, play := range plays {
			k.scan(play)
		}
	}
	k.scanGroups(plays)
}

// scanGroups reads the group_vars of the groups that have no hosts yet.
func (k *review) scanGroups(plays []*project.Play) {
	for _, dir := range variableDirs(k.Roster, plays) {
		dir = filepath.Join(dir, "group_vars") + "/"
		for _, file := range glob(dir+"*", true) {
			group, _, below := strings.Cut(strings.TrimPrefix(file, dir), "/")
			if !below {
				group = strings.TrimSuffix(group, filepath.Ext(group))
			}
			members, exists := k.Roster.Members(group)
			if len(members) == 0 && (exists || slices.ContainsFunc(k.groups, func(added string) bool { return matches(added, group) })) {
				root, _ := k.Loader.File(file) // the run reports what is wrong with it
				k.defineAll(fromInventory, &root)
			}
		}
	}
}

// scan finds what a play defines.
func (k *review) scan(p *project.Play) {
	k.play = p
	k.defineAll(fromPlay, p.Vars)
	for _, prompt := range p.Prompts {
		k.define(prompt.Name, definition{from: fromTask})
	}
	for _, names := range p.VarsFiles {
		k.defineFiles(walk.Visit{Task: &project.Task{Keywords: p.Keywords}}, names)
	}
	k.Walk(p, func(v walk.Visit) {
		k.defineAll(fromPlay, v.Vars)
		if r := v.Role; r != nil {
			k.defineAll(fromDefaults, r.Defaults)
			k.defineAll(fromPlay, r.Vars, r.Params)
		}
		if v.Apply != nil {
			k.defineAll(fromPlay, v.Apply.Vars)
		}
		if v.Loop != nil {
			k.note(v.Loop.Items, false)
			k.noteTexts(v.Loop.Items)
			for _, name := range loopVariables(v.Loop) {
				k.define(name, definition{from: fromLoop})
			}
		}
		if r := v.Register; r != nil {
			k.define(r.Text, definition{from: fromTask})
			k.defineAll(fromTask, r)
		}
		k.note(value.Node{Items: v.When}, true)
		k.note(value.Node{Items: v.Args}, false)
		k.scanCall(v)
	})
}

func loopVariables(l *project.Loop) []string {
	names := []string{cmp.Or(l.Var, &value.Node{Text: "item"}).Text}
	if l.IndexVar != nil {
		names = append(names, l.IndexVar.Text)
	}
	return names
}

func (k *review) scanCall(v walk.Visit) {
	if v.IsGo() && v.In.Defaults != nil { // its struct reads them
		for _, e := range v.In.Defaults.Pairs {
			k.read[e.Key] = true
		}
	}
	for _, fact := range k.modules[v.Module].Facts {
		if before, _, found := strings.Cut(fact, "{"); found {
			fact = before + "{{ any }}"
		}
		k.define(fact, definition{from: fromTask})
	}
	switch v.Module {
	case "include_vars":
		k.includeVars(v)
	case "set_fact", "add_host":
		for _, args := range v.Args {
			k.defineAll(fromTask, &args)
		}
	case "validate_argument_spec":
		for _, e := range argument(v, "argument_spec").Pairs {
			k.optional[e.Key] = true
		}
	}
	for _, key := range map[string][]string{"add_host": {"name", "host", "hostname", "groups", "group", "groupname"}, "group_by": {"key", "parents"}}[v.Module] {
		n := argument(v, key)
		for _, item := range append([]value.Node{n}, n.Items...) {
			for name := range strings.SplitSeq(wildcards(item.Text), ",") {
				name = strings.TrimSpace(name)
				if name != "*" || key != "name" && !strings.HasPrefix(key, "host") {
					k.groups = append(k.groups, name, strings.NewReplacer(" ", "_", "-", "_").Replace(name))
				}
			}
		}
	}
	if v.Module == "meta" && v.Target().Text == "refresh_inventory" || v.Opaque && v.Module == "include_role" {
		k.groups = append(k.groups, "*")
	}
}

// argument returns the first of a call's arguments with one of the names, or null.
func argument(v walk.Visit, names ...string) value.Node {
	for _, args := range slices.Backward(v.Args) {
		for _, name := range names {
			if n, ok := args.Get(name); ok {
				return n
			}
		}
	}
	return value.Node{}
}

// variableFiles returns a name for the files that a call of include_vars reads.
func variableFiles(v walk.Visit) value.Node {
	if dir := argument(v, "dir"); dir.Text != "" {
		return value.Node{Place: dir.Place, Text: dir.Text + "/{{ any }}"}
	}
	return argument(v, "file", project.FreeForm)
}

// includeVars defines the variables that a call may read, and reports whether those are all.
func (k *review) includeVars(v walk.Visit) bool {
	files := variableFiles(v)
	name := argument(v, "name").Text
	if name == "" {
		return k.defineFiles(v, files)
	}
	k.define(name, definition{from: fromTask})
	k.readVariables(v, files, k.noteTexts)
	return wildcards(name) != "*"
}

func (k *review) defineFiles(v walk.Visit, names value.Node) (complete bool) {
	return k.readVariables(v, names, func(root value.Node) { k.defineAll(fromPlay, &root) })
}

// readVariables reads the files that a name, or a list of names, may stand for.
// It reports whether those are all.
func (k *review) readVariables(v walk.Visit, names value.Node, found func(value.Node)) (complete bool) {
	complete = true
	var files []string
	for _, n := range append([]value.Node{names}, names.Items...) {
		patterns, exact := k.expand(v, n)
		for _, pattern := range patterns {
			files = append(files, k.find(v, "vars", pattern)...)
			complete = complete && (exact || filepath.Base(pattern) != "*" || argument(v, "dir").Text != "" || v.Loop != nil && project.ShortName(v.Loop.Lookup) == "first_found")
		}
	}
	for _, file := range files {
		if slices.Contains([]string{".yml", ".yaml", ".json", ""}, filepath.Ext(file)) || len(files) == 1 {
			root, err := k.Loader.File(file)
			if root.Kind == value.Mapping { // a pattern may also match the playbook itself
				found(root)
			}
			complete = complete && err == nil
		}
	}
	return complete && len(files) > 0
}

// alwaysHolds reports whether a condition is true on the play's first host, whatever the run does.
func (k *review) alwaysHolds(condition value.Node) bool {
	if on, ok := value.ParseBool(condition.Text); ok && condition.Kind == value.Boolean {
		return on
	}
	s := sourceOf(condition, true)
	t, err := s.parse()
	if err != nil || !s.expression || len(k.Hosts(k.play)) == 0 || len(t.Lookups()) > 0 {
		return false
	}
	got, err := jinja.Environment{Variables: settings{k}}.Value(t)
	return err == nil && got == true
}

// settings has the variables whose value is a constant that no task can change.
type settings struct{ *review }

var errNotConstant = errors.New("the value is only known in the run")

func (settings) Keys() ([]any, error) { return nil, errNotConstant }

func (s settings) Get(key any) (any, error) {
	name, _ := key.(string)
	all := slices.DeleteFunc(slices.Clone(s.variables[name]), func(d definition) bool { return d.from == fromInventory })
	if h := s.Hosts(s.play)[0]; s.Roster.Written(&h, name).Kind != value.Null {
		all = slices.DeleteFunc(all, func(d definition) bool { return d.from == fromDefaults })
		all = append(all, definition{s.Roster.Written(&h, name), fromInventory})
	}
	if len(all) != 1 || all[0].from >= fromTask || s.unlisted || !isConstant(all[0].value) || all[0].value.Kind >= value.List {
		return nil, errNotConstant
	}
	return s.Constant(all[0].value)
}
