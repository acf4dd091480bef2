package planinput

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Variable starts the name of a variable's input.
const Variable = "variable "

// Variables are those of an inventory, as they are written: of a value source, only the reference counts.
type Variables map[string]map[string]value.Node // by name and host

// VariablesOf returns the variables of some hosts. It leaves out those for logging in, which may differ
// between the job that plans and the one that applies.
func VariablesOf(all roster.Roster[inventory.Host], hosts []inventory.Host) Variables {
	login := loginNames(all)
	return collect(all, hosts, func(name string) bool { return !login[name] })
}

// LoginsOf returns the variables that [VariablesOf] leaves out, for a task that reads one. A plan never
// depends on the kind of connection.
func LoginsOf(all roster.Roster[inventory.Host], hosts []inventory.Host) Variables {
	login := loginNames(all)
	delete(login, "ansible_connection")
	return collect(all, hosts, func(name string) bool { return login[name] })
}

func loginNames(all roster.Roster[inventory.Host]) map[string]bool {
	names := map[string]bool{}
	for _, name := range all.Settings() {
		for _, alias := range all.Aliases(name) {
			names[alias] = true
		}
	}
	return names
}

func collect(all roster.Roster[inventory.Host], hosts []inventory.Host, wanted func(name string) bool) Variables {
	vars := Variables{}
	for _, h := range hosts {
		for name := range h.Vars {
			if !wanted(name) || repeatsPart(all, &h, name) {
				continue
			}
			if vars[name] == nil {
				vars[name] = map[string]value.Node{}
			}
			vars[name][h.Name] = all.Written(&h, name)
		}
	}
	return vars
}

// repeatsPart reports whether a variable is a dotted key of -e that has also set a part of a mapping. That
// mapping is pinned, and earlier plans have only that.
func repeatsPart(all roster.Roster[inventory.Host], h *inventory.Host, name string) bool {
	mapping, _, isDotted := strings.Cut(name, ".")
	_, has := h.Vars[mapping]
	return isDotted && has && all.Written(h, name).Place.Extra
}

// Generated reports whether a dynamic inventory has set the variable. It may then differ each time, as
// the uptime of a machine does.
func (vars Variables) Generated(name string) bool {
	for _, n := range vars[name] {
		if n.Place.Generated {
			return true
		}
	}
	return false
}

// AddVariable adds the values of a variable.
func (in *Inputs) AddVariable(name string, byHost map[string]value.Node) {
	for host, n := range byHost {
		in.Add(Variable+name, variablePart(host, n))
	}
}
