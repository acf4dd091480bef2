package typed

import (
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
)

// packageRule converts the module of a packages.Manager, or package if that is empty.
func packageRule(manager string) Rule {
	return func(c *Call) (w Work) {
		owner := gocode.Field{Name: "Manager"}
		if manager != "" {
			owner.Value = gocode.Code("packages.%s", manager)
		} else if c.Choice("use", "auto") != "auto" {
			return c.Refuse("it sets use")
		}
		if manager == "APT" {
			c.Honor("force_apt_get") // aptitude is never used
		}
		environment := gocode.F("Environment", c.Check(c.Environment()))
		fields := requestFields(c, manager)
		if manager == "" && fields != nil && c.Has("update_cache") && c.Notifies {
			return c.Refuse("whether update_cache counts as a change depends on the package manager")
		}
		if refresh := refreshOf(c, owner, environment, fields != nil && manager != "Pacman"); !refresh.IsZero() {
			w.Tasks = append(w.Tasks, refresh)
		}
		if fields != nil {
			w.Tasks = append(w.Tasks, gocode.Struct("packages.Request", slices.Concat([]gocode.Field{owner}, fields, []gocode.Field{environment})...))
		} else {
			c.Honor("state", "changed_when")
			if w.Tasks == nil {
				return c.Refuse("it names no package")
			}
		}
		return w
	}
}

// refreshOf returns the task for update_cache and cache_valid_time, or zero. Before a transaction, it
// does not count as a change.
func refreshOf(c *Call, owner, environment gocode.Field, before bool) gocode.Expr {
	seconds := c.Get("cache_valid_time", Int, gocode.Int(0))
	n, constant := seconds.Const.(int)
	if n != 0 { // the lists are then updated in any case
		c.Honor("update_cache")
	} else if !c.Flag("update_cache", false) {
		if !constant {
			c.Refuse("only the value of cache_valid_time decides whether the lists are updated")
		}
		return gocode.Expr{}
	}
	age := gocode.Binary(gocode.Call("time.Duration", seconds), "*", gocode.Code("time.Second"))
	if constant {
		age = secondsOf(n)
	}
	return gocode.Struct("packages.Refresh", owner, gocode.F("CacheAge", age), gocode.F("Uncounted", gocode.Bool(before || c.Unchanged)), environment)
}

// secondsOf returns seconds as a time.Duration in the largest unit that fits, or zero for 0.
func secondsOf(n int) gocode.Expr {
	unit := "time.Second"
	switch {
	case n == 0:
		return gocode.Expr{}
	case n%3600 == 0:
		n, unit = n/3600, "time.Hour"
	case n%60 == 0:
		n, unit = n/60, "time.Minute"
	}
	if n == 1 {
		return gocode.Code("%s", unit)
	}
	return gocode.Binary(gocode.Int(n), "*", gocode.Code("%s", unit))
}

// requestFields returns the fields of a packages.Request, or nil if the call has no transaction.
func requestFields(c *Call, manager string) []gocode.Field {
	names := optionalTexts(c, "name")
	if manager == "" && !c.Has("name") {
		names = optionalTexts(c, "pkg")
	}
	if manager == "APT" {
		upgrade := c.Choice("upgrade", "no")
		if (upgrade == "yes" || upgrade == "safe") && names.IsZero() && !c.Has("state") {
			return append([]gocode.Field{
				gocode.F("Names", gocode.List("string", gocode.String("*"))), gocode.F("State", gocode.Code("packages.Latest")),
			}, requestOptions(c, manager)...)
		} else if upgrade != "no" {
			c.Refuse("no task is equivalent to upgrade=%s", upgrade)
		}
	}
	if names.IsZero() && !c.Has("autoremove") {
		return nil
	}
	state := stateOf(c, "packages", "present", "latest", "absent", "installed", "removed")
	switch state.Code {
	case "packages.Present", "packages.Installed":
		state = gocode.Expr{}
	case "packages.Removed":
		state = gocode.Code("packages.Absent")
	}
	if manager != "APT" && c.Has("autoremove") && (!c.Has("state") || c.MayOmit("state")) { // dnf then removes the packages
		if manager != "DNF" || c.Has("state") {
			c.Refuse("with autoremove, the default state depends on the package manager")
		} else if c.Flag("autoremove", false) {
			state = gocode.Code("packages.Absent")
		}
	}
	if names.IsZero() && !c.Flag("autoremove", false) {
		return nil
	}
	return append([]gocode.Field{gocode.F("Names", names), gocode.F("State", state)}, requestOptions(c, manager)...)
}

// requestOptions returns the fields for the arguments that only some package managers have.
func requestOptions(c *Call, manager string) []gocode.Field {
	var recommends, unsigned, force gocode.Expr
	switch {
	case manager == "APT":
		recommends = optional(c, "install_recommends", Bool)
		unsigned, force = c.Bool("allow_unauthenticated", false), c.Bool("force", false)
	case manager == "DNF":
		recommends = optional(c, "install_weak_deps", Bool)
		unsigned = c.Bool("disable_gpg_check", false)
	case manager == "Zypper" && c.Has("disable_recommends"):
		recommends = gocode.Call("new", gocode.Not(c.Bool("disable_recommends", true)))
	}
	return []gocode.Field{
		gocode.F("Recommends", recommends), gocode.F("Autoremove", c.Bool("autoremove", false)),
		gocode.F("Downgrade", c.Bool("allow_downgrade", false)), gocode.F("Purge", c.Bool("purge", false)),
		gocode.F("Release", c.Text("default_release")), gocode.F("Repositories", commaList(c, "enablerepo")),
		gocode.F("SkipRepositories", commaList(c, "disablerepo")), gocode.F("Exclude", commaList(c, "exclude")),
		gocode.F("Unsigned", unsigned), gocode.F("Force", force),
	}
}

func aptRepositoryRule(c *Call) Work {
	c.Honor("install_python_apt")
	needCertificates(c)
	return Work{Tasks: []gocode.Expr{gocode.Struct("apt.Entry",
		gocode.F("Line", c.Text("repo")), gocode.F("File", c.Text("filename")),
		gocode.F("Absent", isAbsent(c)), gocode.F("NoRefresh", gocode.Not(c.Bool("update_cache", true))),
	)}}
}
