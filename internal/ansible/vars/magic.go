package vars

import (
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Task is a [Scope.Magic] that also describes the task that is running.
type Task interface {
	jinja.Mapping
	Moment() *Moment                                     // may be nil
	LoginKeywords() (remoteUser, connection *value.Node) // may be nil
}

// IsMagic reports whether Ansible itself defines a variable.
func (v *View) IsMagic(name string) bool {
	got, err := v.magic(name)
	return err != nil || !isMissing(got)
}

// magic returns a variable that Ansible itself defines, or the zero [jinja.Undefined].
func (v *View) magic(name string) (any, error) {
	if v.run.analysis != nil {
		if got, ok := v.analyzedMagic(name); ok {
			return known(got)
		}
	}
	if v.scope.Magic != nil {
		if got, err := v.scope.Magic.Get(name); err != nil {
			return nil, err
		} else if !isMissing(got) {
			return known(v.scope.Frozen.magicValue(name, got))
		}
	}
	if v.foreign && slices.Contains(ofTheRun(), name) {
		return v.root.variable(name)
	}
	switch name {
	case "omit":
		return jinja.Omit{}, nil
	case "vars":
		return variables{v}, nil
	case HostVars:
		return hostVars{v.evaluation}, nil
	case "groups":
		return groups{v.roster()}, v.sameGroups()
	case "ansible_version":
		return version(v.run.release()), nil
	case "ansible_playbook_python":
		return v.run.python(), nil
	case "ansible_config_file":
		return jinja.OrNone(v.run.configFile), nil
	case "ansible_inventory_sources":
		return listOf(v.run.roster.Sources()), nil
	case "ansible_search_path":
		dirs := slices.Clone(v.scope.Search)
		for i, dir := range dirs {
			if whole, err := filepath.Abs(dir); err == nil {
				dirs[i] = whole
			}
		}
		return listOf(dirs), nil
	}
	if v.host.Name == "" {
		return jinja.Undefined{}, nil
	}
	return v.hostMagic(name)
}

func (v *View) hostMagic(name string) (any, error) {
	switch h := v.host; name {
	case "ansible_facts":
		return facts{v.state, v}, nil
	case "inventory_hostname":
		return h.Name, nil
	case "inventory_hostname_short":
		if _, err := netip.ParseAddr(h.Name); err == nil {
			return h.Name, nil
		}
		short, _, _ := strings.Cut(h.Name, ".")
		return short, nil
	case "group_names":
		if err := v.sameGroups(); err != nil {
			return nil, err
		}
		if len(h.Groups) == 0 && v.listed() {
			return []any{"ungrouped"}, nil
		}
		return listOf(h.Groups), nil
	case "inventory_file", "inventory_dir":
		file := v.run.roster.File(h)
		if !v.listed() {
			break
		} else if file == "" {
			return nil, nil
		} else if name == "inventory_dir" {
			file = filepath.Dir(file)
		}
		return filepath.Abs(file)
	}
	return jinja.Undefined{}, nil
}

// sameGroups returns a [jinja.Unknown] if a waiting task may add hosts or groups.
func (e *evaluation) sameGroups() error {
	if s := e.run.analysis; s != nil && s.Regrouping("all") != "" {
		return jinja.Unknown{Cause: s.Regrouping("all")}
	}
	if regrouped := e.root.scope.Regrouped; regrouped != nil {
		if cause := regrouped(); cause != "" {
			return jinja.Unknown{Cause: cause}
		}
	}
	return nil
}

func (v *View) listed() bool {
	_, listed := v.roster().Host(v.host.Name)
	return listed
}

// ofTheRun returns the variables of the interpreter that hostvars shows, too.
func ofTheRun() []string {
	return []string{"playbook_dir", "ansible_check_mode", "ansible_diff_mode", "ansible_forks",
		"ansible_skip_tags", "ansible_run_tags", "ansible_verbosity", "ansible_limit"}
}

// magicNames returns the names that a list of all variables has besides the declared ones. It
// leaves out those that contain that list.
func (v *View) magicNames() (names []string, err error) {
	candidates := []string{"groups", "ansible_version", "ansible_playbook_python", "ansible_config_file", "ansible_inventory_sources", "ansible_facts",
		"inventory_hostname", "inventory_hostname_short", "group_names", "inventory_file", "inventory_dir"}
	if v.foreign {
		candidates = append(candidates, ofTheRun()...)
	}
	for _, name := range candidates {
		if got, err := v.magic(name); err == nil && !isMissing(got) || errors.As(err, new(jinja.Unknown)) {
			names = append(names, name)
		}
	}
	if v.scope.Magic != nil {
		var keys []any
		keys, err = v.scope.Magic.Keys()
		for _, key := range keys {
			names = append(names, fmt.Sprint(key))
		}
	}
	return names, err
}

// groups is the variable of that name.
type groups struct{ roster roster.Roster[inventory.Host] }

func (g groups) Keys() ([]any, error) { return g.roster.Groups(), nil }

func (g groups) Get(key any) (any, error) {
	name, _ := key.(string)
	if members, exists := g.roster.Members(name); exists {
		return members, nil
	}
	return jinja.Undefined{}, nil
}

// HostVars is the name of the only variable that shows other hosts.
const HostVars = "hostvars"

// hostVars is that variable.
type hostVars struct{ of *evaluation }

func (h hostVars) Keys() ([]any, error) { return h.of.roster().Names(), h.of.sameGroups() }

func (h hostVars) Get(key any) (any, error) {
	name, _ := key.(string)
	host, listed := h.of.roster().Host(name)
	if !listed && !roster.IsLocal(name) {
		return jinja.Undefined{}, h.of.sameGroups()
	}
	if visible := h.of.run.options.Visible; visible != nil {
		if err := visible(host.Name); err != nil {
			return nil, err
		}
	}
	if tell := h.of.root.scope.Foreign; tell != nil && host.Name != h.of.root.host.Name {
		tell()
	}
	if host.Name != h.of.root.host.Name { // it has no facts if the run leaves it out
		h.of.root.varies()
	}
	return variables{h.of.other(host)}, nil
}

// other returns the variables that a host has outside any play.
func (e *evaluation) other(host *inventory.Host) *View {
	if v := e.others[host.Name]; v != nil {
		return v
	}
	v := &View{evaluation: e, host: host, state: e.root.state, scope: Scope{Search: e.root.scope.Search}, foreign: true}
	if host.Name != e.root.host.Name {
		v.state = e.root.scope.Frozen.state(host.Name, e.run.StateAt(e.moment(), host.Name))
		if vary := e.root.scope.vary; vary != nil {
			v.state = vary(v.state)
		}
	}
	if e.others == nil {
		e.others = map[string]*View{}
	}
	e.others[host.Name] = v
	return v
}
