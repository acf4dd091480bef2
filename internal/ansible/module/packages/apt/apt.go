// Package apt has the modules for Debian's package manager, its sources, keys and answers.
package apt

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/pkgcall"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/aptget"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

func apt(c *module.Call) (module.Result, error) {
	c.Exclusive("deb", "name", "upgrade")
	o := readOptions(c)
	state := c.Choice("state", aptget.Present, aptget.Absent, aptget.Latest, "build-dep", "fixed")
	upgrade := c.Choice("upgrade", "no", "yes", "safe", "full", "dist")
	names := pkgcall.Names(c, "name")
	if state == aptget.Latest && slices.Contains(names, "*") {
		if len(names) > 1 {
			c.Invalid("the name * upgrades everything and must stand alone; install other packages in a task of their own")
		}
		names, upgrade = nil, "yes"
	}
	if c.String("deb") != "" && state != aptget.Present {
		c.Invalid("deb works only with state=present")
	}
	specs, err := aptget.ParseSpecs(names, state)
	if err != nil {
		c.Invalid("%w", err)
	}
	clean, autoclean := c.Bool("clean", false), c.Bool("autoclean", false)
	alone := len(names) == 0 && upgrade == "no" && c.String("deb") == ""
	update := aptget.Lists{Valid: c.Int("cache_valid_time", 0), Update: readUpdate(c, o.LockTimeout), Grace: int(c.PlanAge.Seconds())}
	refresh := c.Bool("update_cache", false) || update.Valid != 0
	if err := c.Err(); err != nil {
		return nil, err
	}

	var restored module.Outcome
	var waits error
	if o.Policy != "" {
		restored, waits = c.Do(aptget.OwnPolicy{})
		if pkgcall.Failed(waits) {
			return nil, waits
		}
	}
	if clean {
		out, err := c.Do(installer.Work{Title: "apt-get clean", Do: o.Locked("apt-get clean"), Alters: effect.Tree.Of(aptget.Downloads)})
		if err != nil || alone {
			return withMessage(pkgcall.Output(out, err)), err
		}
	}
	cache := module.Result{"cache_updated": false}
	if refresh {
		var err error
		if cache, err = convergeLists(c, update); pkgcall.Failed(err) || alone {
			return cache, cmp.Or(err, waits)
		}
		waits = cmp.Or(waits, err)
	}

	var result module.Result
	switch {
	case upgrade == "yes" || upgrade == "safe":
		result, err = convergeSimulated(c, o.Simulated("upgrade", "--with-new-pkgs"))
		result = withMessage(result)
	case upgrade != "no":
		result, err = convergeSimulated(c, o.Simulated("dist-upgrade"))
		result = withMessage(result)
	case c.String("deb") != "":
		result, err = convergeArchives(c, aptget.Archives{Sources: pkgcall.Names(c, "deb"), Options: o})
	case alone && autoclean:
		result, err = convergeSimulated(c, o.Simulated("autoclean"))
	case alone && o.Autoremove:
		result, err = convergeSimulated(c, o.Simulated("autoremove"))
	case alone:
		result = module.Result{}
	case state == "build-dep":
		result, err = convergeSimulated(c, o.Simulated("build-dep", append([]string{"--"}, names...)...))
	default:
		result, err = convergeSelection(c, aptget.Selection{Specs: specs, State: state, Options: o})
	}
	delete(cache, "changed")
	maps.Copy(result, cache)
	if restored.Changed {
		result["changed"] = true
	} else if err != nil { // an update of the lists does not count
		result["changed"] = false
	}
	if out, _ := result["stdout"].(string); c.Diff && summary().MatchString(out) {
		result["diff"] = map[string]any{"prepared": summary().FindStringSubmatch(out)[1]}
	}
	return result, cmp.Or(err, waits)
}

// withMessage repeats the output of a command that has succeeded as the message.
func withMessage(r module.Result) module.Result {
	if out, known := r["stdout"]; known && r["rc"] == nil {
		r["msg"] = out
	}
	return r
}

var (
	summary        = lazyregexp.New(`(?ms)^Reading state information[^\n]*\n(.*?^\d+ upgraded[^\n]*)`) // of a transaction
	unknownPackage = lazyregexp.New(`(?m)^E: Unable to locate package (\S+)`)
	unknownVersion = lazyregexp.New(`(?m)^E: Version '(.*)' for '(.*)' was not found`)
)

// report returns the result of a task that may have run apt-get. Playbooks test for some
// of Ansible's messages.
func report(o module.Outcome, err error) module.Result {
	r := pkgcall.Output(o, err)
	if err == nil {
		r["changed"] = o.Changed
	} else if m := unknownPackage().FindStringSubmatch(o.Stderr); m != nil {
		r["msg"] = aptget.NoPackage(m[1]).Error()
	} else if m := unknownVersion().FindStringSubmatch(o.Stderr); m != nil {
		r["msg"] = aptget.NoVersion(m[2] + "=" + m[1]).Error()
	} else if o.Status > 0 && strings.Contains(o.Stderr, " s of waiting for ") {
		r["msg"] = "Failed to lock apt, which another process may be using: " + strings.TrimSpace(o.Stderr)
	} else if o.Status > 0 {
		r["msg"] = cmp.Or(strings.TrimSpace(o.Stderr), err.Error())
	}
	return r
}
