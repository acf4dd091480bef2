package apt

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/pkgcall"
	"github.com/hrun-dev/hrun/internal/hosttask/aptget"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func readOptions(c *module.Call) aptget.Options {
	c.Bool("force_apt_get", false) // aptitude is never used
	o := aptget.Options{
		Dpkg: []string{"force-confdef", "force-confold"}, Release: c.String("default_release"), LockTimeout: c.Int("lock_timeout", 60),
		Purge: c.Bool("purge", false), Autoremove: c.Bool("autoremove", false), OnlyUpgrade: c.Bool("only_upgrade", false),
		NoRemove: c.Bool("fail_on_autoremove", false), Force: c.Bool("force", false), Downgrade: c.Bool("allow_downgrade", false),
		Unauthenticated: c.Bool("allow_unauthenticated", false), Unhold: c.Bool("allow_change_held_packages", false),
	}
	if c.Has("dpkg_options") {
		o.Dpkg = slices.DeleteFunc(pkgcall.Names(c, "dpkg_options"), func(s string) bool { return s == "" })
	}
	if c.Has("install_recommends") {
		o.Recommends = "--no-install-recommends"
		if c.Bool("install_recommends", false) {
			o.Recommends = "--install-recommends"
		}
	}
	if c.Has("policy_rc_d") {
		o.Policy = strconv.Itoa(c.Int("policy_rc_d", 0))
	}
	return o
}

// readUpdate returns the script that downloads the package lists, with the call's retries.
func readUpdate(c *module.Call, lockTimeout int) sh.Script {
	return aptget.Update(c.Int("update_cache_retries", 5), c.Int("update_cache_retry_max_delay", 12), lockTimeout)
}

func convergeLists(c *module.Call, l aptget.Lists) (module.Result, error) {
	o, err := c.Do(l)
	switch {
	case err != nil:
		return report(o, err), err
	case o.Planned:
		return module.Result{"changed": o.Before != aptget.Current, "cache_updated": o.Before != aptget.Current}, nil
	case o.Stdout == aptget.JustUpdated, !o.Changed && o.Change.Found == pkglists.Old:
		return module.Result{"changed": false, "cache_updated": false, "cache_update_time": jinja.Unknown{Cause: "apt-get update"}}, nil
	}
	when, verdict, _ := strings.Cut(strings.TrimSpace(o.Stdout), " ")
	seconds, err := strconv.Atoi(when)
	if err != nil {
		return nil, fmt.Errorf("cannot read the time of the package lists in %q", o.Stdout)
	}
	return module.Result{"changed": verdict == "updated", "cache_updated": verdict == "updated", "cache_update_time": seconds}, nil
}

func convergeSelection(c *module.Call, s aptget.Selection) (module.Result, error) {
	o, err := c.Do(s)
	result := report(o, err)
	if err == nil && (o.Change.Empty() || o.Change.Steps[0].Field == aptget.Marked) {
		result = module.Result{"changed": false}
	}
	if when := aptget.Updated(o.Before); when > 0 {
		result["cache_update_time"] = when
	}
	return result, err
}

func convergeSimulated(c *module.Call, s aptget.Simulated) (module.Result, error) {
	o, err := c.Do(s)
	return report(o, err), err
}

func convergeArchives(c *module.Call, a aptget.Archives) (module.Result, error) {
	o, err := pkgcall.WithCopies(c, a.Sources, ".deb", true, func(copies installer.Copies) (module.Outcome, error) {
		a.Copies = copies
		return c.Do(a)
	})
	result := report(o, err)
	if err != nil && c.Direct { // the download does not count
		result["changed"] = false
	}
	return result, err
}

func dpkgSelections(c *module.Call) (module.Result, error) {
	c.Require("name", "selection")
	m := aptget.Mark{Name: c.String("name"), Selection: c.Choice("selection", "install", "hold", "deinstall", "purge")}
	if !aptget.IsName(m.Name) {
		c.Invalid("%q is not the name of a package", m.Name)
	}
	o, err := c.Do(m)
	if err != nil {
		return nil, err
	}
	before, err := m.Was(o.Before)
	return module.Result{"before": before, "after": m.Selection}, err
}
