package planinput

import (
	"fmt"
	"slices"
)

// Program is one that finds files by itself, as make does. If it runs in the project, it may read all of it.
type Program struct {
	Name string
	Dir  string // its working directory
}

// workspaces returns the tops of the project, and the directories next to it in which programs run.
func (e *Extent) workspaces() []string {
	dirs := slices.Clone(e.Tops)
	for _, p := range e.Expected.Programs {
		if !e.isInProject(p.Dir) && slices.Contains(e.Local, p.Dir) && !slices.Contains(dirs, p.Dir) {
			dirs = append(dirs, p.Dir)
		}
	}
	return dirs
}

func (e *Extent) isInWorkspace(path string) bool {
	return slices.ContainsFunc(e.workspaces(), func(dir string) bool { return Within(path, dir) })
}

func (e *Extent) isInProject(path string) bool {
	return slices.ContainsFunc(e.Tops, func(top string) bool { return Within(path, top) })
}

// admitPrograms compares all that the programs may read. After the first one, a difference may be its work,
// so each directory is compared only once. Early is for the comparison before the run, which leaves out what
// the run may replace before a program starts.
func (g *Guard) admitPrograms(by Reader, programs []Program, early bool) error {
	isOutput := func(path string, _ bool) bool { return early && slices.Contains(g.extent.Outputs, path) }
	for _, p := range programs {
		for _, dir := range g.extent.workspaces() {
			_, done := g.surveyed.Load(dir)
			if done || !Within(p.Dir, dir) {
				continue
			}
			t := treeComparison{guard: g, by: by, tree: Tree{Path: dir, Excludes: isOutput}, use: unknown}
			t.why = fmt.Sprintf(", and %s may read it on the control node", p.Name)
			if err := t.admit(dir); err != nil {
				return err
			}
			if !early && !by.Ahead {
				g.noteSurvey(dir, p)
			}
		}
	}
	return nil
}

// noteSurvey ends the comparison of a directory, and warns once if the plan has too little to compare it with.
func (g *Guard) noteSurvey(dir string, p Program) {
	_, done := g.surveyed.LoadOrStore(dir, true)
	hasKey := g.Snapshot.AllEnv
	if !done && !hasKey && !slices.Contains(g.extent.Local, dir) && g.Warn != nil {
		g.Warn("the plan was made without a key, so hrun cannot tell whether the files that " + p.Name + " may read on the control node have changed")
	}
}
