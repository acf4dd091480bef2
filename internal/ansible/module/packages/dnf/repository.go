package dnf

import (
	"cmp"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/rpmconf"
	"github.com/hrun-dev/hrun/internal/hosttask/yum"
	"github.com/hrun-dev/hrun/tasks"
)

func yumRepository(c *module.Call) (module.Result, error) {
	c.Require("name")
	state := c.Choice("state", yum.Present, yum.Absent)
	r := rpmconf.Section{ID: c.String("name")}
	r.Path = hostfile.Join(cmp.Or(c.String("reposdir"), "/etc/yum.repos.d"), cmp.Or(c.String("file"), r.ID)+".repo")
	all, attributes := []tasks.Task{r}, filecall.Read(c.Args)
	if state == yum.Present {
		if !c.Has("baseurl") && !c.Has("metalink") && !c.Has("mirrorlist") {
			c.Invalid("a repository needs baseurl, mirrorlist or metalink")
		}
		c.Require("description")
		r.Options = readRepository(c)
		all[0] = r
		if attributes != (fileattr.Attributes{}) {
			all = append(all, fileattr.Set{Path: hostfile.Path{Name: r.Path}, Attributes: attributes})
		}
	}
	_, err := c.Do(all...)
	return module.Result{"repo": r.ID, "state": state}, err
}

func readRepository(c *module.Call) map[string]string {
	options := map[string]string{"name": c.String("description")}
	read := func(params string, value func(string) string) {
		for param := range strings.FieldsSeq(params) {
			if c.Has(param) {
				options[param] = strings.TrimSpace(value(param))
			}
		}
	}
	read(rpmconf.Texts, c.String)
	read(rpmconf.LineLists, func(param string) string { return strings.Join(c.Strings(param), "\n") })
	read(rpmconf.WordLists, func(param string) string { return strings.Join(c.Strings(param), " ") })
	read(rpmconf.Switches, func(param string) string {
		if c.Bool(param, false) {
			return "1"
		}
		return "0"
	})
	return options
}
