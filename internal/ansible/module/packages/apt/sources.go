package apt

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/aptget"
	"github.com/hrun-dev/hrun/tasks"
)

func aptRepository(c *module.Call) (module.Result, error) {
	c.Require("repo")
	c.Bool("install_python_apt", true)
	state := c.Choice("state", aptget.Present, aptget.Absent)
	mode := filecall.ReadMode(c.Args, "mode")
	s := aptget.Source{
		Repo: strings.TrimSpace(c.String("repo")), Absent: state == aptget.Absent, Filename: c.String("filename"), Codename: c.String("codename"),
		Mode: string(mode), Chmod: mode.ForChmod(), Verify: c.Bool("validate_certs", true),
	}
	if update := readUpdate(c, 60); c.Bool("update_cache", true) {
		s.Update = update
	}
	if err := s.Validate(); err != nil {
		c.Invalid("%w", err)
	}
	o, err := c.Do(s)
	if err != nil {
		return nil, err
	}
	added, removed := []string{}, []string{}
	for _, step := range o.Change.Steps {
		if step.Op == tasks.Create && path.IsAbs(step.Field) {
			added = append(added, step.Field)
		} else if step.Op == tasks.Remove {
			removed = append(removed, step.Field)
		}
	}
	return module.Result{"repo": c.String("repo"), "state": state, "sources_added": added, "sources_removed": removed}, nil
}
