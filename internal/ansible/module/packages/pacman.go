package packages

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/pkgtool"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

func pacman(c *module.Call) (module.Result, error) {
	c.Exclusive("name", "upgrade")
	r := readWish(c, c.Choice("state", pkgtool.Present, "installed", pkgtool.Latest, pkgtool.Absent, "removed"))
	upgrade, noSave := c.Bool("upgrade", false), c.Bool("remove_nosave", false)
	if !c.Has("name") && !c.Has("update_cache") && !c.Has("upgrade") {
		c.Invalid("nothing to do: set name, update_cache or upgrade")
	}
	if r.State == pkgtool.Absent && slices.ContainsFunc(r.Names, installer.IsURL) {
		c.Unsupported("hrun cannot remove a package by its URL")
	}
	if upgrade {
		r.State = pkgtool.Latest
	}
	result, updated := module.Result{"changed": false, "msg": "Nothing to do"}, false
	var o module.Outcome
	var err error
	if r.Refresh {
		o, err = c.Do(pkgtool.RefreshPacman())
		result = output(o, err)
		if err != nil {
			return result, err
		}
		updated = o.Planned || strings.HasSuffix(o.Stdout, pkgtool.ListsDiffer+"\n")
		result["changed"], result["msg"] = false, "Updated package db"
		if !o.Planned {
			result["stdout"] = strings.TrimSuffix(o.Stdout, pkgtool.ListsDiffer+"\n")
		}
	}
	if upgrade || len(r.Names) > 0 {
		o, err = c.Do(pkgtool.Pacman(r, upgrade, noSave))
		result = pacmanResult(r, upgrade, o, err)
	}
	if r.Refresh {
		result["cache_updated"], result["changed"] = updated, err == nil && (updated || result["changed"] == true)
	}
	return result, err
}

var (
	pacmanAdded   = lazyregexp.New(`(?m)^\t(\S+) `)
	pacmanRemoved = lazyregexp.New(`(?m)^(\S+ \S+)$`)
)

func pacmanResult(r pkgtool.Wish, upgrade bool, o module.Outcome, err error) module.Result {
	result := output(o, err)
	if o.Status > 0 { // pacman explains a conflict on its standard output
		result["msg"] = strings.Join(slices.Concat([]string{fmt.Sprint(result["msg"])}, matches(pacmanConflict(), o.Stdout)), "\n")
	}
	if err != nil || o.Planned {
		return result
	}
	stdout, differ, _ := strings.Cut(o.Stdout, pkgtool.Differences+"\n")
	packages, done, idle := matches(pacmanAdded(), differ), "Installed %d package(s)", "package(s) already installed"
	if r.State == pkgtool.Absent {
		packages = matches(pacmanRemoved(), differ)
		done, idle = "Removed %d package(s)", "package(s) already absent"
		for i, p := range packages {
			packages[i] = strings.Replace(p, " ", "-", 1)
		}
	}
	switch {
	case len(packages) == 0 && upgrade:
		return module.Result{"changed": false, "msg": "Nothing to upgrade"}
	case len(packages) == 0:
		return module.Result{"changed": false, "packages": packages, "msg": idle}
	case upgrade:
		result["msg"] = "System upgraded"
	default:
		result["msg"] = fmt.Sprintf(done, len(packages))
	}
	result["packages"], result["stdout"] = packages, stdout
	return result
}

var pacmanConflict = lazyregexp.New(`(?m)^:: (.*(?:breaks dependency|unable to satisfy|in conflict).*)`)
