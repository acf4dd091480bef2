package interp

import (
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/program"
)

// siteOf says where a task is. A file below the working directory has a relative path.
func (r *Run) siteOf(t *project.Task, sc *scope) program.Site {
	s := program.Site{Unnamed: t.Name == ""}
	if t.Place.Line > 0 {
		s.Place = t.Place.String()
	}
	if r.workDir != "" {
		s.Place = strings.TrimPrefix(s.Place, r.workDir+string(filepath.Separator))
	}
	if role := sc.role(); role != nil {
		s.Role = fullName(role)
	}
	return s
}

func (c *call) site() program.Site { return c.run.siteOf(c.task, c.scope) }

// mention returns the call's title as a message about another task has it.
func (c *call) mention() string {
	if c.task.Name != "" {
		return c.title()
	}
	return c.site().Mention(c.title())
}
