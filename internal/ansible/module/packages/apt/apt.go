// Package apt has the modules for Debian's package manager, its sources, keys and answers.
package apt

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/installer"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
)

func apt(c *module.Call) (module.Result, error) {
	c.Exclusive("deb", "name", "upgrade")
	o := readOptions(c)
	state := c.Choice("state", present, absent, latest, "build-dep", "fixed")
	upgrade := c.Choice("upgrade", "no", "yes", "safe", "full", "dist")
	names := installer.Names(c, "name")
	if state == latest && slices.Contains(names, "*") {
		if len(names) > 1 {
			c.Invalid("the name * upgrades everything and must stand alone; install other packages in a task of their own")
		}
		names, upgrade = nil, "yes"
	}
	if c.String("deb") != "" && state != present {
		c.Invalid("deb works only with state=present")
	}
	specs := parseSpecs(c, names)
	clean, autoclean := c.Bool("clean", false), c.Bool("autoclean", false)
	alone := len(names) == 0 && upgrade == "no" && c.String("deb") == ""
	lists := lists{Valid: c.Int("cache_valid_time", 0), Update: readUpdate(c, o.LockTimeout), Grace: int(c.PlanAge.Seconds())}
	refresh := c.Bool("update_cache", false) || lists.Valid != 0
	if err := c.Err(); err != nil {
		return nil, err
	}

	var restored module.Outcome
	var waits error
	if o.Policy != "" {
		if restored, waits = c.Do(ownPolicy{}); installer.Failed(waits) {
			return nil, waits
		}
	}
	if clean {
		out, err := c.Do(installer.Work{Title: "apt-get clean", Do: o.locked("apt-get clean"), Alters: effect.Tree.Of(downloads)})
		if err != nil || alone {
			return withMessage(installer.Output(out, err)), err
		}
	}
	cache := module.Result{"cache_updated": false}
	if refresh {
		var err error
		if cache, err = lists.converge(c); installer.Failed(err) || alone {
			return cache, cmp.Or(err, waits)
		}
		waits = cmp.Or(waits, err)
	}

	var result module.Result
	var err error
	switch {
	case upgrade == "yes" || upgrade == "safe":
		result, err = o.simulated("upgrade", "--with-new-pkgs").converge(c)
		result = withMessage(result)
	case upgrade != "no":
		result, err = o.simulated("dist-upgrade").converge(c)
		result = withMessage(result)
	case c.String("deb") != "":
		result, err = archives{Sources: installer.Names(c, "deb"), Options: o}.converge(c)
	case alone && autoclean:
		result, err = o.simulated("autoclean").converge(c)
	case alone && o.Autoremove:
		result, err = o.simulated("autoremove").converge(c)
	case alone:
		result = module.Result{}
	case state == "build-dep":
		result, err = o.simulated("build-dep", append([]string{"--"}, names...)...).converge(c)
	default:
		result, err = selection{Specs: specs, State: state, Options: o}.converge(c)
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
	r := installer.Output(o, err)
	if err == nil {
		r["changed"] = o.Changed
	} else if m := unknownPackage().FindStringSubmatch(o.Stderr); m != nil {
		r["msg"] = noPackage(m[1]).Error()
	} else if m := unknownVersion().FindStringSubmatch(o.Stderr); m != nil {
		r["msg"] = noVersion(m[2] + "=" + m[1]).Error()
	} else if o.Status > 0 && strings.Contains(o.Stderr, " s of waiting for ") {
		r["msg"] = "Failed to lock apt, which another process may be using: " + strings.TrimSpace(o.Stderr)
	} else if o.Status > 0 {
		r["msg"] = cmp.Or(strings.TrimSpace(o.Stderr), err.Error())
	}
	return r
}

func noPackage(name string) error {
	return errors.New("No package matching '" + name + "' is in apt's lists; check the name, or set update_cache")
}
func noVersion(spec string) error {
	return errors.New("apt has no installation candidate for " + spec)
}
