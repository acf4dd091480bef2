package interp

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/memento"
	"github.com/hrun-dev/hrun/internal/ansible/message"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/diag/warning"
)

// A flush cannot always work out Ansible's choice (handler_choice.go). It lacks the includes of other workers,
// and under the free strategy those of slower hosts. So hosts note summaries of the handlers that they
// include and of those that they run, and whichever of two conflicting ones comes second causes the warning.

// handlerSummary describes one use of a handler in the same way on every worker. Its texts are digests.
type handlerSummary struct {
	name    string   // empty if it has none
	answers []string // its notifications
	use     string   // equal for the hosts that share its include, although their variables may make work differ
	work    string   // equal for handlers that do the same
	rank    []int
}

// needsSummaries reports whether the host's flushes may miss what others include.
func needsSummaries(w *walker) bool {
	return w.ahead == nil && w.inRecipe == nil && (w.batch.spans || w.free && len(w.batch.Hosts) > 1)
}

func summarize(w *walker, h handler) handlerSummary {
	s := handlerSummary{rank: h.rank}
	var names []string
	if name := h.name(w); name != "" {
		s.name = memento.Digest(name)
		names = append(names, name)
	}
	for _, topic := range h.task.Listen {
		names = append(names, topic.Text)
	}
	role := h.scope.role()
	for _, name := range names {
		s.answers = append(s.answers, memento.Digest(name))
		if role != nil {
			s.answers = append(s.answers, memento.Digest(role.Name+" : "+name), memento.Digest(h.scope.qualified(name)))
		}
	}
	s.answers = slices.Compact(s.answers)

	alone := *w // the handlers that it notifies have their own summaries
	alone.handlers = nil
	h.usage = &usage{}
	items, definitions, keywords := map[string]string{}, map[string]string{}, map[string]string{}
	for _, name := range h.reads(&alone).names {
		_, isItem := h.scope.locals.Lookup(name)
		switch definition := h.scope.definitionOf(name); {
		case definition == "" || h.isOwnItem(name):
		case isItem:
			items[name] = withoutDirectories(w, h.scope, definition)
		default:
			definitions[name] = definition
		}
	}
	for name, n := range inheritedKeywords(h.task.Within(&h.scope.keywords)) {
		if n != nil {
			keywords[name] = inputs.Fingerprint(*n)
		}
	}
	place := fmt.Sprint(inputs.PortableName(h.task.Place.File, w.tree.Dir, role), ":", h.task.Place.Line)
	action := h.plainAction()
	if action == "" {
		action = place
	}
	s.use = memento.Digest(fmt.Sprint(place, h.rank, items))
	s.work = memento.Digest(fmt.Sprint(s.name, action, items, definitions, keywords))
	return s
}

// summarizeIncluded returns nil if no other host needs to know the handlers of an inclusion.
func summarizeIncluded(w *walker, in *inclusion) (all []handlerSummary) {
	if len(in.Handlers) == 0 || in.tasks.unreached() != nil || !needsSummaries(w) {
		return nil
	}
	forEachHandler(in.Handlers, in.handlers, func(t *project.Task, sc *scope, _ bool) {
		all = append(all, summarize(w, handler{task: t, scope: sc, rank: extend(in.rank(), len(all)+1)}))
	})
	return all
}

func (s handlerSummary) encode(m *message.Encoder) {
	m.Text(s.name).Texts(s.answers).Text(s.use).Text(s.work).Number(len(s.rank))
	for _, n := range s.rank {
		m.Number(n)
	}
}

func decodeSummaries(m *message.Decoder) (all []handlerSummary) {
	for m.HasMore() && m.Err() == nil {
		s := handlerSummary{name: m.Text(), answers: m.Texts(), use: m.Text(), work: m.Text()}
		for n := m.Number(); n > 0 && m.Err() == nil; n-- {
			s.rank = append(s.rank, m.Number())
		}
		all = append(all, s)
	}
	return all
}

// handlerChoice is what a flush has run for one notification.
type handlerChoice struct {
	ran     []handlerSummary
	flush   []int // its position; nil if timing decides the order of includes and flushes
	warning string
}

// omits reports whether Ansible may run another host's handler for the notification, and hrun has run nothing like it.
func (c handlerChoice) omits(theirs handlerSummary) bool {
	if c.flush != nil && slices.Compare(theirs.rank, c.flush) > 0 {
		return false
	}
	return !slices.ContainsFunc(c.ran, func(ours handlerSummary) bool {
		isLater := c.flush != nil && slices.Compare(ours.rank, theirs.rank) > 0
		return ours.use == theirs.use || ours.work == theirs.work || isLater && ours.name != "" && ours.name == theirs.name
	})
}

// noted is a value, and the host that has noted it. That is empty if there are several.
type noted[T any] struct {
	value T
	host  string
}

// notes has each distinct value once, so that hosts that are alike add no work.
type notes[T any] map[string]noted[T]

func (ns notes[T]) add(host string, value T) (isNews bool) {
	key := fmt.Sprint(value)
	old, known := ns[key]
	if known && old.host != host {
		host = ""
	}
	ns[key] = noted[T]{value, host}
	return !known || old.host != host
}

// rivals has a batch's summaries, by the digest of a notification.
type rivals struct {
	mu       sync.Mutex
	included map[string]notes[handlerSummary]
	chosen   map[string]notes[handlerChoice]
}

func newRivals() *rivals {
	return &rivals{included: map[string]notes[handlerSummary]{}, chosen: map[string]notes[handlerChoice]{}}
}

// include notes what the walker's host has included. It may be a host of another worker.
func (r *rivals) include(w *walker, all []handlerSummary) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range all {
		for _, notification := range s.answers {
			if r.included[notification] == nil {
				r.included[notification] = notes[handlerSummary]{}
			}
			isNews := r.included[notification].add(w.host, s)
			if !isNews {
				continue
			}
			for key, c := range r.chosen[notification] {
				if c.host != w.host && c.value.omits(s) {
					w.run.warn(c.value.warning)
					delete(r.chosen[notification], key)
				}
			}
		}
	}
}

func (r *rivals) choose(w *walker, notification string, c handlerChoice) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.included[notification] {
		if s.host != w.host && c.omits(s.value) {
			w.notice(c.warning)
			return
		}
	}
	if r.chosen[notification] == nil {
		r.chosen[notification] = notes[handlerChoice]{}
	}
	r.chosen[notification].add(w.host, c)
}

// warnOfRivals follows a flush, like [warnOfOtherChoices].
func warnOfRivals(w *walker, flush *scope, ran handlerSet) {
	if len(ran) == 0 || !needsSummaries(w) {
		return
	}
	asked := byNotification(ran)
	for _, notification := range slices.Sorted(maps.Keys(asked)) {
		first := asked[notification][0]
		c := handlerChoice{warning: warning.PlaybookTask.Labelf("%s: Ansible may run a handler that another host has included, in place of %q "+
			"or besides it, but hrun runs only the host's own; give the handler of each role and use its own name, and notify that",
			first.task.Place, first.scope.qualified(handlerName(first.task)))}
		if !w.free {
			c.flush = flush.sharedPosition()
		}
		for _, h := range asked[notification] {
			c.ran = append(c.ran, summarize(w, h))
		}
		w.batch.rivals.choose(w, memento.Digest(notification), c)
	}
}
