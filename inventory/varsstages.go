package inventory

import (
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
)

// readVariables adds what is outside the inventory's sources: group_vars, host_vars, and the answers of
// vars plugins at the stage inventory. Bases are the directories of the sources, the weakest first.
func (d *draft) readVariables(bases []string) error {
	p := findVarsPlugins(d.env, bases, d.env.origin.plugins)
	d.env.origin.plugins = p
	var order []varsplugins.Answer
	if slices.ContainsFunc(p.settings().EnabledVarsPlugins(), ansiblecfg.IsHostGroupVars) {
		order = []varsplugins.Answer{{Builtin: true}}
	}
	if p.session != nil {
		d.describeGroups(p.session)
		for _, name := range d.hostOrder {
			p.session.AddHost(d.describeHost(name))
		}
		var err error
		order, err = p.session.Order(&d.env.Resolver, varsplugins.Inventory)
		if err != nil {
			return err
		}
	}
	readsFiles := slices.ContainsFunc(order, isBuiltin)
	start := inventoryStage{draft: d, bases: bases, files: readsFiles && p.settings().ReadsVarsFilesAtStart()}
	if slices.ContainsFunc(order, isPython) {
		start.session = p.session
	}
	if readsFiles && !start.files {
		for _, base := range bases {
			d.readVarsDirs(base, false)
		}
		d.readPlayDirs(bases)
		d.warnOfVarsDirs(bases)
	}
	return start.run()
}

func isBuiltin(a varsplugins.Answer) bool { return a.Builtin }
func isPython(a varsplugins.Answer) bool  { return !a.Builtin }

func (d *draft) describeGroups(s *varsplugins.Session) {
	for _, name := range d.order {
		s.AddGroup(d.describeGroup(name))
	}
}

func (d *draft) describeGroup(name string) varsplugins.Group {
	g := d.groups[name]
	return varsplugins.Group{Name: name, Parents: g.parents, Hosts: g.hosts, Priority: g.priority, Variables: g.inline}
}

func (d *draft) describeHost(name string) varsplugins.Host {
	h := d.hosts[name]
	described := varsplugins.Host{Name: name, Variables: withSource(h.inline, h.file)}
	if !slices.ContainsFunc(d.order, func(group string) bool { return d.groups[group].holds[name] }) {
		described.Groups = []string{ungrouped}
	}
	return described
}

// withSource adds the variables by which Ansible's hosts know their inventory. The file may be empty.
func withSource(own value.Layer, file string) value.Layer {
	if file == "" {
		return own
	}
	own = slices.Clip(own)
	own.Set("inventory_file", verbatim(paths.Abs(file)))
	own.Set("inventory_dir", verbatim(filepath.Dir(paths.Abs(file))))
	return own
}

// inventoryStage adds variables to each group and host as if the inventory had them.
type inventoryStage struct {
	*draft
	bases   []string
	files   bool                 // group_vars and host_vars are read at this stage
	session *varsplugins.Session // nil if no plugin runs at it
}

func (s inventoryStage) run() error {
	if !s.files && s.session == nil {
		return nil
	}
	dirs := s.varsDirs("group_vars")
	for _, name := range s.order {
		err := s.add(&s.groups[name].inline, name, dirs, varsplugins.Question{Groups: []string{name}})
		if err != nil {
			return err
		}
	}
	if session := s.env.origin.plugins.session; session != nil {
		s.describeGroups(session)
	}
	dirs = s.varsDirs("host_vars")
	for _, name := range s.hostOrder {
		var q varsplugins.Question
		if s.session != nil {
			q.Host = new(s.describeHost(name))
		}
		err := s.add(&s.hosts[name].inline, name, dirs, q)
		if err != nil {
			return err
		}
	}
	return nil
}

// varsDirs returns the directories of a name that are read at this stage, by their base.
func (s inventoryStage) varsDirs(name string) map[string]string {
	dirs := map[string]string{}
	for _, base := range s.bases {
		if dir := filepath.Join(base, name); s.files && !isAbsent(dir) && !s.planted(dir) {
			dirs[base] = dir
		}
	}
	return dirs
}

func (s inventoryStage) add(to *value.Layer, name string, dirs map[string]string, q varsplugins.Question) (err error) {
	*to = slices.Clip(*to) // it may share the parser's memory
	q.Stage = varsplugins.Inventory
	for _, base := range s.bases {
		answers := []varsplugins.Answer{{Builtin: true}}
		if s.session != nil {
			q.Dir = base
			answers, err = s.session.Ask(&s.env.Resolver, q)
		}
		if err != nil {
			return err
		}
		for _, a := range answers {
			*to = append(*to, a.Variables...)
			if a.Builtin && dirs[base] != "" {
				s.readVarsOf(dirs[base], name, base, to)
			}
		}
	}
	return nil
}
