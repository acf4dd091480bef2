package convert

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
)

// Playbook converts a playbook to a recipe, with a stage for each play. Its roles stay as they are,
// to be converted one at a time. The error lists all that cannot be converted.
func Playbook(file string, o Options) (*Package, error) {
	plays, err := o.Loader.Playbook(file)
	if err != nil {
		return nil, err
	}
	o.Package = cmp.Or(o.Package, strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)))
	p := newPackage(paths.Abs(plays[0].Dir), o)
	var roles, groups, mentioned []string
	p.assetOf = func(file string) bool {
		top, _, nested := strings.Cut(file, "/")
		return nested && (p.keep[top] || slices.Contains(strings.Fields("files templates library module_utils"), top) || strings.HasSuffix(top, "_plugins")) ||
			slices.Contains(mentioned, file) || slices.ContainsFunc(roles, func(dir string) bool { return subpath.Below(file, dir) })
	}
	var stages []string
	for _, play := range plays {
		u := p.playUnit(play)
		stages = append(stages, u.stage(play))
		if play.Hosts != nil {
			groups = append(groups, wordscan.Words(play.Hosts.Text)...)
		}
		roles = append(roles, u.localRoles(play)...)
	}
	for _, u := range p.units {
		for _, other := range p.units {
			if other != u {
				u.share(other)
			}
		}
	}
	for _, u := range p.units {
		if err := u.convert(); err != nil {
			return nil, err
		}
	}
	for _, dir := range []string{"group_vars", "host_vars"} {
		if len(p.files(dir)) > 0 {
			p.notes = append(p.notes, Note{value.Place{File: filepath.Join(p.dir, dir)}, Differs, "a recipe finds this directory only beside the inventory, or in the working directory"})
		}
	}
	for _, u := range p.units { // the files that tasks name may be anywhere
		mentioned = append(mentioned, u.mentioned()...)
	}
	p.preamble = "// Recipe has a stage for each play.\ntype Recipe struct{}\n\n// Build adds the stages.\nfunc (Recipe) Build(p *recipes.Play) error {\n" + strings.Join(stages, "\n") + "return nil\n}\n"
	return p.finish("recipe", filepath.Base(file), test("Recipe", "Recipe{}", "", groups, p.units...))
}

// playUnit returns the unit of a play, whose handlers run after each of its sections.
func (p *pkg) playUnit(play *project.Play) *unit {
	about := play.Name
	if words := wordscan.Words(about); len(words) == 0 || len(words) > 3 || textOf(about).IsTemplate() {
		about = "play"
		if play.Hosts != nil && !play.Hosts.IsTemplate() {
			about = play.Hosts.Text + " play"
		}
	}
	u := p.newUnit(p.names.Take(true, gocode.Exported(about)), project.Origin{Play: play})
	u.stateName = p.names.Take(true, gocode.Unexported(about+" state"))
	if paths.Abs(play.Dir) != p.dir {
		p.fail(play.Place.Errorf("the play is in another directory than the first one; convert its playbook separately"))
	}
	refuse := func(keyword string, n *value.Node, allowed ...string) {
		if n != nil && !slices.Contains(allowed, n.Text) {
			p.fail(n.Place.Errorf("the keyword %s of a play cannot be converted; set it in the inventory if that can be done", keyword))
		}
	}
	refuse("strategy", play.Strategy, "free", "linear")
	refuse("order", play.Order)
	refuse("force_handlers", play.ForceHandlers)
	refuse("fact_path", play.FactPath)
	refuse("connection", play.Connection)
	refuse("remote_user", play.RemoteUser)
	refuse("port", play.Port)
	refuse("become_method", play.BecomeMethod, "sudo")
	refuse("become_flags", play.BecomeFlags)
	refuse("become_exe", play.BecomeExe)
	if len(play.Prompts) > 0 {
		p.fail(play.Prompts[0].Place.Errorf("vars_prompt cannot be converted; pass the values with -e"))
	}
	u.inherited = play.Keywords
	u.inherited.Vars, u.inherited.AnyErrorsFatal, u.inherited.BecomeMethod = nil, nil, nil
	if play.Become != nil && isConstant(*play.Become, true) && play.BecomeUser == nil {
		u.prologue, u.inherited.Become = "h.Become()\n", nil
	}
	if len(play.When) > 0 {
		p.fail(play.When[0].Place.Errorf("a condition on import_playbook cannot be converted"))
	}
	u.define(play.Vars, true)
	for _, name := range play.VarsFiles {
		if name.Kind != value.Text || name.IsTemplate() {
			p.fail(name.Place.Errorf("vars_files cannot be converted unless it is a list of plain names; use include_vars"))
			continue
		}
		file := name.Text
		if !filepath.IsAbs(file) {
			file = filepath.Join(p.dir, file)
			if slices.Contains(p.files("vars"), path.Join("vars", name.Text)) {
				file = filepath.Join(p.dir, "vars", name.Text)
			}
		}
		root, err := p.loader.File(file)
		if err != nil {
			p.fail(err)
		}
		u.define(&root, true)
	}
	var roles []*project.Task
	for _, t := range play.Roles {
		roles = append(roles, p.importOf(t))
	}
	for _, section := range [][]*project.Task{play.PreTasks, slices.Concat(roles, play.Tasks), play.PostTasks} {
		if len(section) > 0 && len(u.tasks) > 0 && len(play.Handlers) > 0 {
			flush := &project.Task{Action: "meta", Module: "meta", Args: []value.Node{mappingOf(value.Pair(play.Place, project.FreeForm, textOf("flush_handlers")))}}
			p.made[flush] = mappingOf(value.Pair(play.Place, "meta", textOf("flush_handlers")))
			u.tasks = append(u.tasks, flush)
		}
		u.tasks = append(u.tasks, section...)
	}
	u.addHandlers(slices.DeleteFunc(slices.Clone(play.Handlers), holdsRole), nil, nil)
	return u
}

func holdsRole(t *project.Task) bool {
	return t.Role != nil || t.Block != nil && slices.ContainsFunc(t.Block.Tasks, holdsRole)
}

// importOf notes the YAML of a task that imports an entry of a play's roles.
func (p *pkg) importOf(t *project.Task) *project.Task {
	name := t.Role.Name
	if t.Role.Collection != "" {
		name = t.Role.Collection + "." + name
	} else if dir, err := filepath.Rel(p.dir, t.Role.Dir); err == nil && filepath.IsLocal(dir) {
		name = strings.TrimPrefix(filepath.ToSlash(dir), "roles/")
	}
	args := value.Layer{value.Pair(t.Place, "name", textOf(name))}
	if !t.Role.Repeats {
		args.Set("allow_duplicates", value.Node{Kind: value.Boolean, Text: "false"})
	}
	all := append(value.Layer{value.Pair(t.Place, "import_role", mappingOf(args...))}, keywords(t.Keywords)...)
	if t.Role.Params != nil {
		vars, _ := all.Get("vars")
		merged := value.Layer(slices.Clone(vars.Pairs))
		for _, e := range t.Role.Params.Pairs {
			merged.Set(e.Key, e.Value)
		}
		all.Set("vars", mappingOf(merged...))
		p.notes = append(p.notes, Note{t.Place, Differs, "the role's parameters become its vars, which set_fact and include_vars override"})
	}
	p.made[t] = mappingOf(all...)
	return t
}

// localRoles returns the directories of the roles that a play uses from beside its playbook.
func (u *unit) localRoles(play *project.Play) (dirs []string) {
	visit := func(t *project.Task) {
		if t.Module == "include_role" {
			dirs = append(dirs, "roles")
		}
		if t.Role != nil {
			if dir, err := filepath.Rel(u.dir, t.Role.Dir); err == nil && filepath.IsLocal(dir) {
				dirs = append(dirs, filepath.ToSlash(dir))
			}
			if slices.Contains(u.wordsOfRole(t), "include_role") || slices.Contains(u.wordsOfRole(t), "import_role") || len(t.Role.Dependencies) > 0 {
				dirs = append(dirs, "roles")
			}
		}
	}
	u.within(visit, slices.Concat(play.PreTasks, play.Roles, play.Tasks, play.PostTasks)...)
	return dirs
}

// mentioned returns the files beside the playbook that the tasks in YAML may need.
func (u *unit) mentioned() (files []string) {
	code := u.body
	for _, f := range u.functions {
		code += f.body
	}
	words := map[string]bool{}
	for _, word := range strings.FieldsFunc(code, func(r rune) bool { return strings.ContainsRune(" \t\n\"'`=,{}[]", r) }) {
		words[path.Clean(strings.TrimPrefix(word, "/"))] = true
	}
	usedAsDir := map[string]bool{}
	for _, file := range u.files(".") {
		named := words[file]
		for dir := path.Dir(file); dir != "." && dir != "roles" && !named; dir = path.Dir(dir) {
			named = words[dir] && cached(usedAsDir, dir, func() bool { return strings.Contains(code, dir+"/") })
		}
		if named && path.Ext(file) != ".go" && file[0] != '.' {
			files = append(files, file)
		}
	}
	return files
}

// share leaves the variables that another play may set to the interpreter, which keeps them for the run.
func (u *unit) share(other *unit) {
	isEarlier := slices.Index(u.units, other) < slices.Index(u.units, u)
	for _, t := range slices.Concat(other.tasks, other.handlers) {
		u.foreign = append(u.foreign, other.setWithin(t)...)
		other.within(func(t *project.Task) {
			isOwnFlush := t.Module == "meta" && t.Target().Text == "flush_handlers" // the handlers are visited too
			u.afterChanges = u.afterChanges || isEarlier && !isOwnFlush && other.setsVariables(t)
		}, t)
	}
}

// stage returns the statements that add a play to the recipe.
func (u *unit) stage(play *project.Play) string {
	var patterns []string
	for _, n := range itemsOf(*cmp.Or(play.Hosts, &value.Node{})) {
		patterns = append(patterns, n.Text)
		if n.IsTemplate() {
			u.fail(n.Place.Errorf("hosts cannot be converted if it is a template"))
		}
	}
	pattern := strings.Join(patterns, ",")
	code := fmt.Sprintf("if err := p.On(%s, %s{}); err != nil {\nreturn err\n}\n", gocode.String(pattern), u.name)
	if pattern == "localhost" || pattern == "127.0.0.1" {
		code = fmt.Sprintf("p.Stage(%s, []inventory.Host{recipes.ControlNode(p.Inventory)}, %s{})\n", gocode.String(pattern), u.name)
	}
	code = gocode.Comment(strings.Join(strings.Fields(play.Name), " ")) + code
	const stage = "p.Stages[len(p.Stages)-1]."
	size := func(n value.Node, unit string) gocode.Expr {
		if number, isPercent := strings.CutSuffix(n.Text, "%"); isPercent {
			n.Text, unit = number, "recipes.Percent"
		}
		i, err := strconv.Atoi(n.Text)
		if err != nil || i < 0 {
			u.fail(n.Place.Errorf("only a plain number or percentage can be converted here"))
		}
		return gocode.Call(unit, gocode.Int(i))
	}
	if i, isInt := shape.IntOf(*cmp.Or(play.Serial, &value.Node{Kind: value.Number, Text: "0"})); !isInt || i != 0 {
		var sizes []gocode.Expr
		for _, n := range itemsOf(*play.Serial) {
			sizes = append(sizes, size(n, "recipes.Hosts"))
		}
		code += stage + "Serial = recipes.Batches" + strings.TrimPrefix(gocode.List("", sizes...).Code, "[]") + "\n"
		u.notes = append(u.notes, Note{play.Serial.Place, Differs, "failures are counted for the stage, and not for each batch; by default, the first one stops it"})
	}
	if play.AnyErrorsFatal != nil && !isConstant(*play.AnyErrorsFatal, false) {
		code += stage + "MaxFail = recipes.Hosts(0)\n"
	} else if play.MaxFailPercentage != nil {
		code += stage + "MaxFail = " + size(*play.MaxFailPercentage, "recipes.Percent").Code + "\n"
	}
	if (play.Strategy == nil || play.Strategy.Text != "free") && len(u.units) == 1 {
		u.notes = append(u.notes, Note{play.Place, Differs, "hosts no longer wait for each other after a typed task; add Host.Barrier where they must"})
	}
	if play.Strategy != nil && play.Strategy.Text == "free" && u.mayRunOnce(play) {
		u.notes = append(u.notes, Note{play.Strategy.Place, Differs, "a task with run_once now runs on one host, but under the strategy free " +
			"it ran on every host; remove run_once to keep that"})
	}
	return code
}

// mayRunOnce reports whether a play has run_once, or includes something that cannot be read yet.
func (u *unit) mayRunOnce(play *project.Play) (may bool) {
	walk.Walker{Loader: u.loader}.Walk(play, func(v walk.Visit) { may = may || v.Inherited.RunOnce != nil || v.Opaque })
	return may
}
