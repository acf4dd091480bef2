package recipes

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Users do not think of a stage on the control node when they select tags or write a limit. Those who name
// stages do, so that is the way to leave out a build on purpose.
//
// A strict run does not search the source for reads, since another package may have them.

var localRead = lazyregexp.New(`\.(Local|Entries|DirFS|Glob|Open|ReadDir|ReadFile|RenderFile)\(`)

// untaggedBuilds returns the stages that may make local files, and that only [Filter.Tags] can leave out.
// Call it before the play is trimmed.
func (f Filter) untaggedBuilds(p *Play) (builds []*Stage) {
	if len(f.Tags) == 0 || len(f.Stages) > 0 {
		return nil
	}
	mayBuild := func(w Work) bool {
		if len(w.tags) > 0 || !isTask(w) || !mayChange(w.Task) {
			return false
		}
		return p.mayReadLocalFiles() || w.isUsersChange() && p.refuses(warning.LocalFile)
	}
	for _, s := range p.Stages {
		if s.worksOnControlNode() && len(s.Tags) == 0 && slices.ContainsFunc(s.Hosts[0].Work, mayBuild) {
			builds = append(builds, s)
		}
	}
	return builds
}

// warnOfSkippedBuilds names those of the stages that are left out while a later one runs.
func (p *Play) warnOfSkippedBuilds(builds []*Stage) {
	runs := func(s *Stage) bool { return len(s.Hosts) > 0 }
	for i, s := range p.Stages {
		isSkipped := slices.Contains(builds, s) && !runs(s)
		if isSkipped && slices.ContainsFunc(p.Stages[i:], runs) {
			p.Warn("%s", warning.LocalFile.Labelf("stage %s is skipped, since it has no tags; if it makes files, later stages send the old ones; to run it, give it a selected tag or %q", s.Name, Always))
		}
	}
}

// warnOfLimitedBuilds is like [Play.warnOfSkippedBuilds], for the stages that the limit leaves out. The run names
// those anyway, so this is only needed to make a strict one fail.
func (p *Play) warnOfLimitedBuilds() {
	if !slices.ContainsFunc(p.Stages, (*Stage).worksOnControlNode) || !p.refuses(warning.LocalFile) {
		return
	}
	isSelected := func(h *Host) bool { return program.BuildOf(p.ctx).Selects(h.Name) }
	runs := func(s *Stage) bool { return slices.ContainsFunc(s.Hosts, isSelected) }
	for i, s := range p.Stages {
		isSkipped := s.worksOnControlNode() && !runs(s) && slices.ContainsFunc(s.Hosts[0].Work, Work.isUsersChange)
		if isSkipped && slices.ContainsFunc(p.Stages[i:], runs) {
			p.Warn("%s", warning.LocalFile.Labelf("if stage %s makes files, later stages send the old ones; to run it, add %s to the limit", s.Name, s.Hosts[0].Name))
		}
	}
}

// isUsersChange reports false for a play of a playbook, which has Ansible's rules.
func (w Work) isUsersChange() bool {
	isUsers := !w.caller.InHrun()
	if flow, inYAML := w.Task.(program.Flow); inYAML {
		isUsers = flow.Call != nil
	}
	return isUsers && isTask(w) && mayChange(w.Task)
}

func (p *Play) mayReadLocalFiles() bool { return p.sourceHas(localRead()) || !p.hasSource() }
