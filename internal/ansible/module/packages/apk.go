package packages

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/pkgtool"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
)

func apk(c *module.Call) (module.Result, error) {
	w := readWish(c, c.Choice("state", pkgtool.Present, "installed", pkgtool.Latest, pkgtool.Absent, "removed"))
	if !c.Has("name") && !w.Refresh {
		c.Invalid("nothing to do: set name or update_cache")
	}
	if len(w.Names) < len(c.List("name")) {
		c.Invalid("the name of a package cannot be empty")
	}
	var all []tasks.Task
	if w.Refresh {
		all = append(all, pkgtool.RefreshAPK())
	}
	if len(w.Names) > 0 {
		all = append(all, pkgtool.APK(w))
	}
	o, err := c.Do(all...)
	result := output(o, err)
	switch {
	case o.Status > 0 && !o.Change.Empty() && o.Change.Steps[0].Field == "packages":
		result["packages"] = matches(apkProgress(), o.Stdout)
	case err != nil || o.Planned:
	case w.Refresh && len(w.Names) == 0:
		result["msg"] = "updated repository indexes"
	case o.Changed:
		verb := map[bool]string{true: "removed", false: "installed"}[w.State == pkgtool.Absent]
		result["packages"], result["msg"] = matches(apkProgress(), o.Stdout), fmt.Sprint(verb, " ", strings.Join(w.Names, ", "))
	case w.State == pkgtool.Absent:
		result["msg"] = "package(s) already removed"
	default:
		result["msg"] = "package(s) already installed"
	}
	return result, err
}

var apkProgress = lazyregexp.New(`(?m)^\( *\d+/\d+\) +\S+ +(\S+)`)
