// Package extravars looks into the arguments of -e, to tell which of them hold secrets.
package extravars

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/inventory"
)

// File returns the path of an argument of the form @FILE.
func File(assignment string) (path string, ok bool) {
	return strings.CutPrefix(strings.TrimSpace(assignment), "@")
}

// variables returns what the -e arguments set, in this order, without masking anything.
func variables(assignments ...string) (map[string]any, error) {
	inv, err := inventory.New(inventory.Host{Name: "any"})
	if err == nil {
		inv, err = inv.WithExtra(assignments...)
	}
	if err != nil {
		return nil, err
	}
	host, _ := inv.Host("any")
	written, all := roster.Unwrap(inv.Roster(inventory.Host{})), map[string]any{}
	for name := range host.Vars {
		n, _ := written.Variable(&host, name)
		all[name] = n.Plain(name, false)
	}
	return all, nil
}

// Names returns the names of the variables that one -e sets.
func Names(assignment string) ([]string, error) {
	vars, err := variables(assignment)
	return slices.Sorted(maps.Keys(vars)), err
}

// Leaves are the scalars of variables, by the keys that lead to them.
type Leaves map[string]string

// Separator joins the keys of a path.
const Separator = "\x00"

// LeavesOf returns the scalars that the -e arguments set.
func LeavesOf(assignments ...string) (Leaves, error) {
	vars, err := variables(assignments...)
	if err != nil {
		return nil, err
	}
	all := Leaves{}
	for name, v := range vars {
		all.add(name, v)
	}
	return all, nil
}

func (l Leaves) add(path string, value any) {
	switch v := value.(type) {
	case map[string]any:
		for key, entry := range v {
			l.add(path+Separator+key, entry)
		}
	case []any:
		for i, entry := range v {
			l.add(path+Separator+strconv.Itoa(i), entry)
		}
	case nil:
		l[path] = ""
	default:
		l[path] = fmt.Sprint(v)
	}
}
