package packages

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/pkgcall"
	"github.com/hrun-dev/hrun/internal/hosttask/pkgtool"
)

func readWish(c *module.Call, state string) pkgtool.Wish {
	names := slices.DeleteFunc(pkgcall.Names(c, "name"), func(name string) bool { return name == "" })
	state = cmp.Or(map[string]string{"installed": pkgtool.Present, "removed": pkgtool.Absent}[state], state)
	return pkgtool.Wish{Names: names, State: state, Refresh: c.Bool("update_cache", false)}
}

// output returns the result keys for what a package manager has printed. The message of a failure has
// all of its standard error, whose last line is seldom the cause.
func output(o module.Outcome, err error) module.Result {
	result := pkgcall.Output(o, err)
	if o.Status > 0 {
		result["msg"] = cmp.Or(strings.TrimSpace(o.Stderr), err.Error())
	} else if err == nil && !o.Changed {
		result = module.Result{}
	}
	result["changed"] = err == nil && o.Changed
	return result
}

// matches returns the first group of each match.
func matches(pattern *regexp.Regexp, text string) []string {
	found := []string{}
	for _, m := range pattern.FindAllStringSubmatch(text, -1) {
		found = append(found, m[1])
	}
	return found
}
