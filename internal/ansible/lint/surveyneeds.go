package lint

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/lacking"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/needs"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/diag/errlist"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// This file turns what a survey has found into the entries of its table.

// isNew reports whether a use differs from all earlier ones. Finding a plugin takes time.
func (s *survey) isNew(use ...any) bool {
	key := fmt.Sprintln(use...)
	isNew := !s.listed[key]
	s.listed[key] = true
	return isNew
}

// use returns that of a plugin which runs in ansible-core. The collection may be "".
func (s *survey) use(at value.Place, kind, name, collection string) needs.Use {
	u := needs.Use{Plugin: needs.Plugin{Kind: kind, Name: lastPart(name)}, Collection: cmp.Or(collection, needs.Unknown), Core: true}
	if at.File != "" {
		u.Place = at.String()
	}
	switch b := s.texts.Bridge; {
	case collection == "":
	case collection == "ansible.builtin":
		u.Installed = s.table.Core.Installed
	case collection == needs.Own || b.Home(collection) != "":
		u.Installed = true
	default:
		_, playbooks := b.Owners()
		u.Install = project.InstallCollection(collection, playbooks...)
	}
	return u
}

// module records a call that the bridge runs with the named module. The reason is empty unless hrun has the module too.
func (s *survey) module(v walk.Visit, name, reason string) {
	if s == nil || !s.isNew(name, v.Collections, isOnControlNode(v)) {
		return
	}
	b := s.texts.Bridge
	kind := plugins.Module
	action, _, _ := b.Locate(plugins.Action, name, v.Collections)
	if file, _, _ := b.Locate(kind, name, v.Collections); file == "" && action != "" {
		kind = plugins.Action
	}
	u := s.use(v.Place, "module", v.Action, b.Provider(kind, name, v.Collections))
	u.Reason = reason
	u.Absent = errors.Is(b.Available(name, v.Collections), plugins.ErrUnknown)
	u.Python = !b.StaysOnControlNode(name, v.Collections)
	if file := b.Standalone(name, v.Collections); file != "" {
		interpreter, _, _ := strings.Cut(b.Source(plugins.Plugin{File: file}), "\n")
		u.Python = strings.Contains(interpreter, "python")
		u.Core = false
	}
	u.Python = u.Python && !isOnControlNode(v)
	s.table.Add(u)
}

func isOnControlNode(v walk.Visit) bool {
	target := cmp.Or(v.Inherited.DelegateTo, v.Play.Hosts, &value.Node{})
	return target.Text == "localhost" || target.Text == "127.0.0.1"
}

// argument records a call with an argument that hrun's module lacks, unless Ansible's is known to lack it too.
func (s *survey) argument(v walk.Visit, m module.Module, name string) {
	if s == nil || m.Run == nil || jinja.IsTemplate(name) || name == project.FreeForm || m.Accepts(name) == nil {
		return
	}
	b := s.texts.Bridge
	recipient := b.Recipient(v.Action, name)
	if b.Documents(v.Action, v.Collections, name) || b.Available(recipient, v.Collections) != nil {
		s.module(v, recipient, "for "+name)
	}
}

// plugin records any other plugin than a module. It ignores the name "".
func (s *survey) plugin(at value.Place, kind plugins.Kind, name string) {
	if s == nil || name == "" || !s.isNew(kind, name) {
		return
	}
	u := s.use(at, string(kind), name, s.texts.Bridge.Provider(kind, name, nil))
	_, may, err := s.texts.Bridge.Locate(kind, name, nil)
	u.Absent = !may && err == nil
	s.table.Add(u)
}

// role records a role, if it is in a collection.
func (s *survey) role(at value.Place, name, collection string) {
	if collection != "" {
		u := s.use(at, "role", name, collection)
		u.Core = false
		s.table.Add(u)
	}
}

// actionGroups records those of module_defaults. Any task reads their lists of members.
func (s *survey) actionGroups(v walk.Visit) {
	for _, all := range v.Inherited.ModuleDefaults {
		for _, e := range all.Pairs {
			name, isGroup := strings.CutPrefix(e.Key, "group/")
			if !isGroup || jinja.IsTemplate(name) || !s.isNew(e.Key) {
				continue
			}
			collection := strings.TrimSuffix(strings.TrimSuffix(name, lastPart(name)), ".")
			u := s.use(e.Place, "action group", name, cmp.Or(collection, "ansible.builtin"))
			u.Core = collection == ""
			s.table.Add(u)
		}
	}
}

// settings records the plugins that run although no task names them.
func (s *survey) settings() {
	file, config := s.names.Roster.Config()
	at := value.Place{File: file}
	index := s.texts.Bridge.Index
	for _, p := range (lacking.Plugins{Index: index, Settings: &config.Playbook}).WantedCallbacks() {
		s.plugin(at, plugins.Callback, p.Name)
	}
	found := varsplugins.Configured(&config.Playbook)
	owners, _ := index.Owners()
	for _, dir := range owners {
		found = append(found, varsplugins.In(filepath.Join(dir, varsplugins.Dir), &config.Playbook)...)
	}
	for _, p := range found {
		if !p.IsIgnored(&config.Playbook) {
			s.plugin(at, "vars", p.Name)
		}
	}
	for _, source := range s.names.Roster.Sources() {
		files, _ := filepath.Glob(filepath.Join(source, "*")) // it may be a directory
		for _, file := range append(files, source) {
			if slices.Contains([]string{".yml", ".yaml"}, filepath.Ext(file)) {
				root, _ := s.texts.Loader.File(file) // the inventory has reported any error
				name, _ := root.Get("plugin")
				s.plugin(name.Place, plugins.Inventory, name.Text)
			}
		}
	}
}

// hosts records those of a play that hrun cannot reach.
func (s *survey) hosts(p *project.Play) {
	for _, h := range s.names.Hosts(p) {
		if why := s.obstacle(p, h); why != "" {
			s.table.AddUnreachable(h.Name, why)
		}
	}
}

// obstacle returns why hrun cannot connect to a host in a play, or "".
func (s *survey) obstacle(p *project.Play, h inventory.Host) string {
	const variable = "ansible_connection"
	ofPlay, _ := cmp.Or(p.Vars, &value.Node{}).Get(variable)
	name := cmp.Or(ofPlay.Text, s.names.Roster.Written(&h, variable).Text, cmp.Or(p.Connection, &value.Node{}).Text)
	if name != "" && !jinja.IsTemplate(name) && !slices.Contains(s.texts.Connections, lastPart(name)) {
		return "hrun lacks the connection " + name
	}
	err := h.Supported()
	if ofPlay.Text != "" || !value.IsUnsupported(err) { // a template may need the play's variables
		return ""
	}
	if all := errlist.Elements(err); len(all) > 0 {
		err = all[0]
	}
	return err.Error()
}
