package interp

import (
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
)

// request is a name or a topic that a task has notified since the last flush.
type request struct {
	name   string
	origin program.Origin
	maybe  error // check mode: why it is not known whether the task notifies it
}

// addRequest notes a request, unless one that is as certain has its name.
func (ns *notifications) addRequest(r request) {
	covers := func(other request) bool { return other.name == r.name && (other.maybe == nil || r.maybe != nil) }
	if !slices.ContainsFunc(ns.requests, covers) {
		ns.requests = extend(ns.requests, r)
	}
}

// notifyLate notifies the handlers from an index on that listen to an earlier notification, since Ansible
// looks for listeners only at the flush.
func (hs handlerSet) notifyLate(w *walker, from int) error {
	var write []program.Record
	for i := from; i < len(hs); i++ {
		h := &hs[i]
		r, found := hs[:from].requestFor(h)
		if !found || r.maybe != nil {
			write = append(write, hs.carryLate(w, from, i)...)
		}
		if !found || !hs.isLateListener(w, from, i, r.name) {
			continue
		}
		w.endChain() // only the real walk writes the record
		hs.claim(w, i)
		if doubt := h.use.unreached(); doubt != nil {
			r.maybe = *doubt
		}
		h.notified = r.maybe == nil
		h.maybe = r.maybe
		h.addRequest(r)
		if h.notified && w.ahead == nil {
			n := h.notification(w, nil)
			h.add(n)
			record := h.record(w, n.name, n.line())
			record.Origin = r.origin
			write = append(write, record)
		}
	}
	if len(write) == 0 {
		return nil
	}
	return w.driver.Mark(true, write...)
}

// requestFor returns a request for one of a listener's topics, and a certain one if there is any.
func (hs handlerSet) requestFor(listener *handler) (best request, found bool) {
	for _, topic := range listener.task.Listen {
		for _, h := range hs {
			for _, r := range h.requests {
				if !listener.answers(r.name, topic.Text) || found && best.maybe == nil {
					continue
				}
				if !h.notified {
					r.maybe = h.maybe
				}
				best = r
				found = true
			}
		}
	}
	return best, found
}

// isLateListener reports whether a topic means the i-th handler, and no namesake before an index is already due.
func (hs handlerSet) isLateListener(w *walker, from, i int, topic string) bool {
	listeners, _ := hs.find(w, topic)
	isDueNamesake := func(other handler) bool { return other.pending() && other.name(w) == hs[i].name(w) }
	return slices.Contains(listeners, i) && (hs[i].task.Name == "" || !slices.ContainsFunc(hs[:from], isDueNamesake))
}

// carriedRequest is one that an earlier run may have made. That run may have ended before it included all listeners.
type carriedRequest struct {
	earlierRun
	name    string
	certain bool // the record names the task that makes it
}

// carryRequest follows a call that notifies the handler by a name, and has claimed its records.
func (ns *notifications) carryRequest(c *call, name string) {
	for _, e := range ns.earlier {
		then, now := e.claimed.Origin, originOf(c)
		sameLine := filepath.Base(then.Source) == filepath.Base(now.Source)
		r := carriedRequest{earlierRun: e, name: name, certain: then.Task == now.Task && (c.task.Name != "" || sameLine)}
		if !slices.Contains(ns.carried, r) {
			ns.carried = extend(ns.carried, r)
		}
	}
}

// carryLate makes the i-th handler pending if an earlier run has notified its topic, and returns the record
// to write. If that is in doubt, it only warns.
func (hs handlerSet) carryLate(w *walker, from, i int) []program.Record {
	h := &hs[i]
	doubtful := false
	for j := range from {
		for _, r := range hs[j].carried {
			if !h.listensTo(r.name) || !hs.isLateListener(w, from, i, r.name) {
				continue
			}
			w.endChain() // only the real walk writes the record
			hs.claim(w, i)
			if len(h.earlier) > 0 || w.ahead != nil {
				return nil
			}
			// A record that stays pending must not run the listener in every run.
			source := hs[j].recall(w, r.earlierRun)
			if !r.certain || source.missing != nil || !source.mayRun(w) {
				doubtful = true
				continue
			}
			if doubt := h.use.unreached(); doubt != nil {
				h.maybe = *doubt
				return nil
			}
			return []program.Record{h.joinEarlierRun(w, r.earlierRun)}
		}
	}
	if doubtful {
		w.notice(warning.LeftoverHandler.Labelf("%s: an earlier run may have notified the topic of the handler %q (%s), and ended before it "+
			"included the handler; unless a task notifies it now, do its work by hand", w.host, h.scope.qualified(handlerName(h.task)), h.task.Place))
	}
	return nil
}

// joinEarlierRun makes the handler pending with the values that another one's record has, and returns its own record.
func (h *handler) joinEarlierRun(w *walker, e earlierRun) program.Record {
	then, _ := parseNote(e.line)
	n := h.notification(w, nil)
	for name := range n.note.Values {
		if kept, noted := then.Values[name]; noted {
			n.note.Values[name] = kept
		} else if len(h.task.When) > 0 { // it may have been true then, so a skip does not complete the handler
			n.note.Held = true
		}
	}
	record := h.record(w, n.name, n.line())
	record.Origin = e.claimed.Origin
	record.Drop = "use hrun handlers --drop"
	h.earlier = extend(h.earlier, earlierRun{n.name, &record, n.line(), h.scope})
	return record
}
