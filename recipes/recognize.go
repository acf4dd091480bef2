package recipes

import (
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

// A result is named after the position that its step had when it ran. A later build may have the
// step elsewhere, so it gives each step that it recognizes its old name.

// recognition is how a step relates to those that have run.
type recognition struct {
	position string // its name unless it has run
	calls    string // see [stepid.Step.Calls]
	compared bool
	matched  bool
	followed bool // by [Host.After] in a later stage
	used     bool // the recipe has asked for its result
	mistaken bool // and has got that of another step, as the rest of the build has shown
}

// resultName returns the name of the result of a step in an earlier stage.
func (p *Play) resultName(s Step) string {
	if !s.options.compared && p.past.Stages > 0 {
		p.recognize(p.outlinesOf(s.host.Name)[s.host.Name])
	}
	s.options.used = true
	return s.options.name
}

func (p *Play) recognizeAll() {
	if p.past.Stages == 0 {
		return
	}
	p.outlines = nil // the recipe may have changed its stages since
	for _, stages := range p.outlinesOf("") {
		p.recognize(stages)
	}
	p.outlines = nil
}

// hostOutline is the result of [Host.outline].
type hostOutline struct {
	host  *Host
	steps []stepid.Step
	named []*options
	size  int // of the host's work
}

// outlinesOf returns what a host is in each of its stages, by its name. Empty means all hosts.
func (p *Play) outlinesOf(name string) map[string][]hostOutline {
	if p.outlines == nil {
		p.outlines = map[*Host]hostOutline{}
	}
	all := map[string][]hostOutline{}
	for _, s := range p.Stages {
		for _, h := range s.Hosts {
			if name != "" && h.Name != name {
				continue
			}
			if known, ok := p.outlines[h]; !ok || known.size != len(h.Work) {
				steps, named := h.outline(s.Tags)
				p.outlines[h] = hostOutline{h, steps, named, len(h.Work)}
			}
			all[h.Name] = append(all[h.Name], p.outlines[h])
		}
	}
	return all
}

// recognize names the steps that one host has in the stages so far.
func (p *Play) recognize(stages []hostOutline) {
	var steps [][]stepid.Step
	var named []*options
	var ran []stepid.Print
	foreign := false // it is built with the parameters of other hosts, so its tasks may differ from those that ran
	hasGap := program.OutlineOf(p.Context()).Gap.Len() > 0
	for _, o := range stages {
		if hasGap && o.host.stage > p.past.Stages { // its steps are new, but may look like those in the gap
			continue
		}
		steps = append(steps, o.steps)
		named = append(named, o.named...)
		ran = p.past.Prints[o.host.Name]
		foreign = o.host.play != p
	}
	if p.past.ByPosition && !foreign {
		return
	}
	taken := map[string]bool{}
	for _, r := range ran {
		taken[r.Name] = !foreign
	}
	now := stepid.Prints(steps...)
	names := stepid.Match(ran, now)
	if foreign {
		stepid.MatchByPlace(ran, now, names)
	}
	for i, name := range names {
		o := named[i]
		o.compared = true
		o.matched = name != ""
		if !o.matched {
			name = o.position
			for taken[name] {
				name += " again"
			}
		}
		o.mistaken = o.mistaken || o.used && name != o.name
		o.name = name
	}
}

// addGap follows each result that the build gets; see [program.Gap].
func (p *Play) addGap(host, result string) {
	last := p.past.LastResult
	isShort := host == last.Host && result == last.Name && len(p.Stages) < last.Before
	if !isShort || p.aside != nil || p.Filtered() || p.turnsOf(program.UserStack()) != captured.Independent {
		return
	}
	program.OutlineOf(p.Context()).Gap = program.Gap{From: len(p.Stages), To: last.Before}
	for len(p.Stages) < last.Before {
		p.Stages = append(p.Stages, &Stage{Name: "gap " + strconv.Itoa(len(p.Stages)), play: p})
	}
}

// noteWait precedes the need for a result.
func (p *Play) noteWait() {
	if len(p.Needs()) > 0 {
		return
	}
	stack := program.UserStack()
	program.OutlineOf(p.Context()).MayWaitInLoop = func() bool { return p.turnsOf(stack) != captured.NoLoop }
}

// turnsOf looks at the loops around all calls of a stack.
func (p *Play) turnsOf(stack [16]program.Caller) captured.Turns {
	return program.PerJob(p.Context(), stack, func() (turns captured.Turns) {
		for _, call := range stack {
			if call != 0 {
				file, line := call.Position()
				turns = max(turns, p.sourceFile(file).TurnsAt(line))
			}
		}
		return turns
	})
}

// pauseIfAsked follows each stage; see [program.Past].
func (p *Play) pauseIfAsked() {
	if len(p.Stages) != p.past.PauseAfter {
		return
	}
	select {
	case <-time.After(time.Until(time.Now().Truncate(p.past.Tick).Add(p.past.Tick))):
	case <-p.Context().Done():
	}
}
