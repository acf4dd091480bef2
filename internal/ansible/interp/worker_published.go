package interp

import (
	"slices"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/ansible/message"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
)

// published is [others] for one host in a run with other workers. [walker.read] repeats its messages there.
type published struct {
	local
	exposed   bool           // other workers get the host's variables
	edits     []vars.Edit    // the changes to those variables that are not sent yet
	announced []*atomic.Bool // the flags of [published.setPending] that have been sent
}

func (w *walker) publish(m *message.Encoder) { w.driver.Publish(m.Bytes()) }

// join introduces a host to the other workers.
func (w *walker) join() *published {
	r := w.run
	read := r.readsHostVars()
	if !read {
		r.unpublished.Store(true)
	}
	if w.batch.rank[w.host] == 0 {
		w.publish(r.message(sentGreeting))
	}
	return &published{exposed: read || r.isControlNode(w.host)} // every worker delegates to it
}

// publishEdits sends the changes to the host's variables since the last call. A task often
// registers its result several times.
func (p *published) publishEdits(w *walker) {
	if len(p.edits) > 0 {
		w.publish(w.run.message(sentVariables).Text(w.host).Edits(p.edits))
		p.edits = nil
	}
}

func (p *published) wait(w *walker, sc *scope, must bool) error {
	p.publishEdits(w)
	return p.local.wait(w, sc, must)
}

func (p *published) set(w *walker, host string, e varChange) {
	p.local.set(w, host, e)
	if host != w.host {
		w.publish(w.run.message(sentVariables).Text(host).Changes(e))
	} else if p.exposed {
		p.edits = vars.Record(p.edits, e)
	}
}

// revert withdraws the edits of the task, which are sent only after it. Its result is registered again.
func (p *published) revert(w *walker, undo varChange) {
	p.local.revert(w, undo)
	p.edits = nil
}

func (p *published) arrive(w *walker, key string) *onceTask {
	once := p.local.arrive(w, key)
	w.publish(w.run.message(sentArrival).Text(key))
	return once
}

func (p *published) lead(w *walker, once *onceTask, changes []varChange) {
	p.local.lead(w, once, changes)
	if w.batch.spans || len(changes) > 0 {
		m := w.run.message(sentOutcome).Text(once.key)
		w.publish(once.outcome.encode(m).Changes(changes...))
	}
}

func (p *published) mergeItems(w *walker, key string, sc *scope, own []string) ([]string, error) {
	if w.batch.spans {
		w.publish(w.run.message(sentItems).Text(key).Texts(own))
	}
	return p.local.mergeItems(w, key, sc, own)
}

func (p *published) loadHandlers(w *walker, in *inclusion, summaries []handlerSummary) {
	p.local.loadHandlers(w, in, summaries)
	if w.batch.spans && len(summaries) > 0 {
		m := w.run.message(sentHandlers)
		for _, s := range summaries {
			s.encode(m)
		}
		w.publish(m)
	}
}

func (p *published) fail(w *walker) {
	p.local.fail(w)
	w.publish(w.run.message(sentFailure))
}

func (p *published) failTogether(w *walker, key string, sc *scope, o *outcome) {
	failed := o.err != nil
	p.local.failTogether(w, key, sc, o)
	if failed && w.batch.spans {
		w.publish(w.run.message(sentRescue).Text(key))
	}
}

func (p *published) start(w *walker) {
	p.local.start(w)
	w.publish(w.run.message(sentStart))
}

func (p *published) leave(w *walker, doubt string) {
	p.local.leave(w, doubt)
	w.publish(w.run.message(sentLeaving).Text(doubt))
}

func (p *published) end(w *walker, play bool) {
	p.local.end(w, play)
	w.publish(w.run.message(sentEnd).Flags(play))
}

func (p *published) setPending(w *walker, flag *atomic.Bool) {
	p.local.setPending(w, flag)
	if r := w.run; !slices.Contains(p.announced, flag) {
		p.announced = append(p.announced, flag)
		w.publish(r.message(sentPending).Flags(flag == &r.localPending, flag == &r.hostsPending))
	}
}
