package packages

import (
	"fmt"
	"html"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/pkgcall"
	"github.com/hrun-dev/hrun/internal/hosttask/pkgtool"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

func zypper(c *module.Call) (module.Result, error) {
	c.Require("name")
	state := c.Choice("state", pkgtool.Present, "installed", pkgtool.Latest, pkgtool.Absent, "removed", pkgtool.DistUpgrade)
	r := readWish(c, state)
	task, err := pkgtool.Zypper(r, !c.Bool("disable_recommends", true))
	if err != nil {
		c.Invalid("%w", err)
	}
	o, err := c.Do(task)
	if o.Before == pkgtool.Transactional {
		return nil, module.Unsupportedf("hrun cannot change packages through transactional-update")
	}
	result := output(o, err)
	if problems := matches(zypperProblem(), o.Stdout); o.Status > 0 && len(problems) > 0 {
		result["msg"] = html.UnescapeString(strings.Join(problems, "\n"))
		first, _, _ := strings.Cut(problems[0], "\n")
		err = fmt.Errorf("%w: %s", err, html.UnescapeString(first)) // its standard error is empty
	}
	switch {
	case o.Planned && o.Before == "": // only the lists would change
		result["changed"] = false
	case err == nil && !o.Planned && !strings.Contains(o.Stdout, pkgtool.Solvable):
		result = module.Result{"changed": false, "rc": 0}
	case pkgcall.Ran(o, err) && strings.HasSuffix(o.Stdout, pkgtool.RebootNeeded+"\n"):
		result["rc"], result["stdout"] = 102, strings.TrimSuffix(o.Stdout, pkgtool.RebootNeeded+"\n")
	case pkgcall.Ran(o, err):
		result["rc"] = 0
	}
	result["name"], result["state"], result["update_cache"] = r.Names, state, r.Refresh
	return result, err
}

var zypperProblem = lazyregexp.New(`(?s)<(?:message type="error"|problem>\s*<description)>([^<]+)`)
