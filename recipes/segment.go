package recipes

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

// segments splits the stage into segments, in execution order: first each
// host's tasks and ordinary handlers, then each group of rolling handlers and
// the handlers declared between the groups. If the whole stage is a rolling
// update, it is a single segment.
func (s *Stage) segments() []segment {
	segments := []segment{{Of: map[string]*part{}}}
	for _, h := range s.Hosts {
		p := &part{Work: slices.Clone(h.Work)}
		segments[0].Of[h.Name] = p
		if h.Rolling != nil {
			segments[0].Name = h.Rolling.Name
			p.enclose(h.Rolling)
		}
		at := 0
		for _, hd := range h.Handlers {
			name := ""
			if h.Rolling != nil {
				name = h.Rolling.Name
			} else if hd.Rolling != nil {
				name = hd.Rolling.Name
			}
			segments, at = place(segments, at, name)
			segments[at].add(h.Name, hd)
		}
		if h.frame != nil {
			h.closeFrame(segments[:at+1])
		}
	}
	for _, seg := range segments {
		for _, p := range seg.Of {
			p.notifyEnd()
		}
	}
	return segments
}

// closeFrame ends the host's work outside rolling updates with the last flush of its frame.
func (h *Host) closeFrame(segments []segment) {
	at, closed := &options{flush: h.frame.Last()}, false
	for _, seg := range slices.Backward(segments) {
		p := seg.Of[h.Name]
		if p == nil || seg.Name != "" {
			continue
		}
		for i, w := range p.Work {
			if t, ok := w.Task.(handlerTask); ok && t.Flush == 0 {
				p.Work[i].options = at
			}
		}
		if !closed {
			p.Work, closed = append(p.Work, Work{Task: at.flush.Rest(), options: at}), true
		}
	}
}

// place returns the index of the first segment with that name, starting at
// from. It appends a segment if there is none.
func place(segments []segment, from int, name string) ([]segment, int) {
	for i := from; i < len(segments); i++ {
		if segments[i].Name == name {
			return segments, i
		}
	}
	return append(segments, segment{Name: name, Of: map[string]*part{}}), len(segments)
}

// add appends a handler to the host's part of the segment.
func (s segment) add(host string, hd *Handler) {
	p := s.Of[host]
	if p == nil {
		p = &part{}
		s.Of[host] = p
	}
	if p.Rolling == nil && hd.Rolling != nil {
		p.enclose(hd.Rolling)
	}
	p.Work = append(p.Work, Work{Task: handlerTask{Handler: hd}})
}

// enclose makes p part of a rolling update.
func (p *part) enclose(r *Rolling) {
	p.Rolling = r
	p.Before, p.After, p.Gate = works(r.Before), works(r.After), works(r.Gate)
	if r.ends() {
		m := program.UpdateMarker(r.Name)
		p.Passed = []Work{{Task: handlerTask{Handler: &Handler{Name: m.Name, Action: m.Action}}}}
	}
}

// notifyEnd makes every change mark the host's update as unfinished, so that a crash
// cannot skip After and Gate.
func (p *part) notifyEnd() {
	for _, passed := range p.Passed {
		end := passed.Task.(handlerTask).Handler
		for _, ws := range [][]Work{p.Before, p.Work} {
			for i, w := range ws {
				ws[i].Notify = append(slices.Clone(w.Notify), end)
			}
		}
	}
}

func works(ts []tasks.Task) []Work {
	ws := make([]Work, len(ts))
	for i, t := range ts {
		ws[i] = Work{Task: t, opaque: isOpaque(t)}
	}
	return ws
}
