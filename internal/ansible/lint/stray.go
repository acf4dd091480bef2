package lint

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Stray is a file in group_vars or host_vars whose group or host the inventory lacks, so that no run reads it.
type Stray struct {
	File    string
	Kind    string // "group" or "host"
	Name    string
	Nearest string // the name that it may be a slip for, which has no file beside it; may be empty
}

// Strays returns those beside the inventory and the plays.
func Strays(r roster.Roster[inventory.Host], plays []*project.Play) (all []Stray) {
	for _, dir := range variableDirs(r, plays) {
		all = append(all, straysIn(dir, "group", r.Groups())...)
		all = append(all, straysIn(dir, "host", append(slices.Clip(r.Names()), "localhost"))...)
	}
	return all
}

// variableDirs returns the directories that may have group_vars and host_vars.
func variableDirs(r roster.Roster[inventory.Host], plays []*project.Play) []string {
	dirs := map[string]bool{}
	for _, source := range r.Sources() {
		dirs[source] = true
		dirs[filepath.Dir(source)] = true
	}
	for _, p := range plays {
		dirs[paths.Abs(p.Dir)] = true
	}
	return sortedKeys(dirs)
}

func straysIn(dir, kind string, names []any) (all []Stray) {
	hasFile := map[string]bool{}
	for _, name := range names {
		hasFile[fmt.Sprint(name)] = false
	}
	dir = filepath.Join(dir, kind+"_vars") + "/"
	for _, file := range glob(dir+"*", true) {
		name, _, below := strings.Cut(strings.TrimPrefix(file, dir), "/")
		if ext := filepath.Ext(name); !below && slices.Contains([]string{".yml", ".yaml", ".json"}, ext) {
			name = strings.TrimSuffix(strings.TrimSuffix(name, ext), ".sops") // community.sops reads those
		}
		if _, exists := hasFile[name]; exists {
			hasFile[name] = true
		} else if !strings.HasPrefix(name, ".") && !strings.HasSuffix(name, "~") {
			all = append(all, Stray{File: file, Kind: kind, Name: name})
		}
	}
	without := slices.DeleteFunc(sortedKeys(hasFile), func(name string) bool { return hasFile[name] })
	for i := range all {
		all[i].Nearest = slipFor(all[i].Name, without)
	}
	return all
}

// reportStrays finds misspelled files. Others may be meant for another inventory, or for a group that a task adds.
func (k *review) reportStrays(plays []*project.Play) {
	for _, s := range Strays(k.Roster, plays) {
		isAdded := slices.ContainsFunc(k.groups, func(added string) bool { return added != "*" && matches(added, s.Name) })
		if s.Nearest != "" && !isAdded && !k.texts[s.Name] {
			at := value.Place{File: k.Loader.Shown(s.File)}
			k.report(warning.UnusedVariable, at, s.Nearest, "this file is not read, because the inventory has no %s %s", s.Kind, s.Name)
		}
	}
}
