package project

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
)

// playbook returns the plays of a file. Outer has the keywords of the imports that lead to it.
func (ld *load) playbook(path string, at value.Place, outer Keywords) (plays []*Play) {
	if !ld.isFile(path) {
		ld.notFound(at, "the playbook %s does not exist%s", ld.Shown(path), nearestFile(path))
		return nil
	}
	if !ld.enter(path, at) {
		return nil
	}
	defer ld.leave()
	ld.o.Entered(filepath.Dir(path), true)
	for _, n := range ld.list("a playbook", ld.read(path)) {
		if !ld.count(n.Place) || !ld.is(value.Mapping, "a play", n) {
			continue
		}
		if i := slices.IndexFunc(n.Pairs, importsPlaybook); i >= 0 {
			plays = append(plays, ld.importPlaybook(n, n.Pairs[i], filepath.Dir(path), outer)...)
		} else {
			plays = append(plays, ld.play(n, path, outer))
		}
	}
	return plays
}

// Dirs returns the directory of a playbook, after those of the playbooks that it imports by
// constant names. Their group_vars and host_vars are needed before anything is evaluated. It
// leaves errors to [Loader.Playbook].
func (l *Loader) Dirs(file string) (dirs []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	ld, seen := l.begin(), map[string]bool{}
	var follow func(path string)
	follow = func(path string) {
		if seen[paths.Real(path)] || !ld.isFile(path) {
			return
		}
		seen[paths.Real(path)] = true
		dir := filepath.Dir(path)
		for _, n := range ld.read(path).Items {
			if i := slices.IndexFunc(n.Pairs, importsPlaybook); i >= 0 {
				follow(ld.findPlaybook(n.Pairs[i].Value.Text, dir))
			}
		}
		dirs = append(slices.DeleteFunc(dirs, func(d string) bool { return d == dir }), dir)
	}
	follow(ld.findPlaybook(file, l.workingDir))
	return dirs
}

func importsPlaybook(e value.Entry) bool {
	return ShortName(e.Key) == "import_playbook" || ShortName(e.Key) == "include"
}

func (ld *load) importPlaybook(n value.Node, e value.Entry, dir string, outer Keywords) []*Play {
	if ShortName(e.Key) == "include" {
		ld.warn(warning.AnsibleVersion.Labelf("%s: Ansible has removed include; use import_playbook", e.Place))
	}
	var k Keywords
	s := scope{play: &Play{Dir: dir}, into: &Included{}}
	f := ld.common(&k, &s)
	f["when"], f[e.Key] = ld.conditions(&k.When), elsewhere
	ld.only("import_playbook", n, f)
	for _, other := range without(n, e.Key, "name", "when", "tags", "vars").Pairs {
		if f[other.Key] != nil {
			ld.warn(warning.IgnoredSetting.Labelf("%s: %s has no effect on import_playbook, as in Ansible", other.Place, other.Key))
		}
	}
	k.inherit(outer)
	s.vars = appendSet(nil, k.Vars)
	name := ld.name("the file of import_playbook", e.Value, s)
	if name == "" {
		return nil
	}
	return ld.playbook(ld.findPlaybook(strings.TrimSpace(name), dir), e.Place, k)
}

// inherit adds the keywords of import_playbook, whose variables beat those of the play.
func (k *Keywords) inherit(outer Keywords) {
	k.When, k.Tags, k.Vars = slices.Concat(outer.When, k.When), slices.Concat(k.Tags, outer.Tags), overlay(k.Vars, outer.Vars)
}

func (ld *load) play(n value.Node, file string, outer Keywords) *Play {
	dir := filepath.Dir(file)
	p := &Play{Keywords: Keywords{Place: n.Place}, Dir: dir, topDir: ld.topDir}
	s := scope{play: p, into: &Included{}}
	if _, own := collectionOf(dir); own != "" {
		s.collections = []string{own}
	}
	f := ld.common(&p.Keywords, &s)
	f["hosts"], f["order"], f["serial"], f["strategy"] = &p.Hosts, &p.Order, &p.Serial, &p.Strategy
	f["max_fail_percentage"], f["force_handlers"] = &p.MaxFailPercentage, ld.boolean(&p.ForceHandlers)
	f["gather_facts"], f["gather_subset"] = ld.boolean(&p.GatherFacts), &p.GatherSubset
	f["gather_timeout"], f["fact_path"], f["user"] = &p.GatherTimeout, &p.FactPath, &p.RemoteUser
	f["vars_files"] = &p.VarsFiles
	f["vars_prompt"] = func(e value.Entry) { p.Prompts = ld.prompts(e.Value) }
	for _, section := range []string{"validate_argspec", "roles", "handlers", "pre_tasks", "tasks", "post_tasks"} {
		f[section] = elsewhere
	}
	if !slices.ContainsFunc(n.Pairs, func(e value.Entry) bool { return e.Key == "hosts" || spelling.Distance(e.Key, "hosts") == 1 }) {
		ld.fail(n.Place, "a play needs hosts; if this is a file of tasks, use import_tasks in a play")
		return p
	}
	f.fill(mapping(n.Place, ld.o.Defaults...))
	ld.only("a play", n, f)
	if len(items(get(n, "hosts"))) == 0 && has(n, "hosts") {
		ld.fail(n.Place, "hosts is empty")
	}
	p.inherit(outer)
	p.collections = s.collections

	s.roleHandlers = new([]*Task)
	for _, entry := range ld.list("roles", get(n, "roles")) {
		if t := ld.roleEntry(entry, false, s); t != nil {
			p.Roles = append(p.Roles, t)
		}
	}
	forHandlers := s
	forHandlers.handlers = true
	own := ld.tasks("handlers", get(n, "handlers"), forHandlers)
	p.PreTasks = append(ld.playValidation(n, file, s), ld.tasks("pre_tasks", get(n, "pre_tasks"), s)...)
	beforeTasks := len(s.into.Handlers)
	p.Tasks = ld.tasks("tasks", get(n, "tasks"), s)
	afterTasks := len(s.into.Handlers)
	p.PostTasks = ld.tasks("post_tasks", get(n, "post_tasks"), s)
	imported := s.into.Handlers // Ansible reads post_tasks before tasks
	p.Handlers = slices.Clip(slices.Concat(*s.roleHandlers, own, imported[:beforeTasks], imported[afterTasks:], imported[beforeTasks:afterTasks]))
	p.Public = slices.Clip(s.into.Public)
	return p
}

func (ld *load) prompts(n value.Node) (all []Prompt) {
	for _, item := range items(n) {
		p := Prompt{Place: item.Place, Name: get(item, "name").Text}
		ld.only("an entry of vars_prompt", item, fields{
			"name": elsewhere, "prompt": &p.Text, "default": &p.Default, "private": &p.Private, "confirm": &p.Confirm,
			"encrypt": &p.Encrypt, "salt": &p.Salt, "salt_size": &p.SaltSize, "unsafe": &p.Unsafe,
		})
		if p.Name == "" {
			ld.fail(item.Place, "an entry of vars_prompt needs a name")
		}
		all = append(all, p)
	}
	return all
}
