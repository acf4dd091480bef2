package journal

import (
	"context"
	"fmt"
	"strconv"

	"github.com/hrun-dev/hrun/internal/secret"
)

// rounds holds the shared records that a worker has read and not used yet.
type rounds struct {
	byNumber map[int]*round
	ended    []string         // the other queues that are done
	replies  map[string]Reply // to this worker's questions, and those that earlier ones have given
	begun    bool             // a worker of this queue has arrived
	asked    int
	secrets  []string
	inferred []secret.Entry
	news     chan struct{} // closed, and replaced, with each page
}

type round struct {
	earlier  Earlier
	others   []shared
	arrivals map[string]Arrival // of the other queues
}

// Earlier is what the dead workers of a queue have done in a round.
type Earlier struct {
	Statuses []*Status
	Arrival  *Arrival // nil if they have not finished it
}

func newRounds() rounds {
	return rounds{byNumber: map[int]*round{}, replies: map[string]Reply{}, news: make(chan struct{})}
}

func (rs *rounds) at(n int) *round {
	if rs.byNumber[n] == nil {
		rs.byNumber[n] = &round{arrivals: map[string]Arrival{}}
	}
	return rs.byNumber[n]
}

func (rs *rounds) add(queue string, own bool, records []shared, ends bool) {
	for _, s := range records {
		switch {
		case s.Secret != "":
			rs.secrets = append(rs.secrets, s.Secret)
		case s.Inferred != "":
			rs.inferred = append(rs.inferred, secret.Entry{Text: s.Inferred, Kind: s.Kind})
		case s.Reply != nil:
			rs.replies[s.Reply.ID] = *s.Reply
		case own && s.Status != nil:
			earlier := &rs.at(s.Round).earlier
			earlier.Statuses = append(earlier.Statuses, s.Status)
		case own && s.Arrival != nil:
			rs.at(s.Round).earlier.Arrival, rs.begun = s.Arrival, true
		case own:
		case s.Arrival != nil:
			rs.at(s.Round).arrivals[queue] = *s.Arrival
		default:
			r := rs.at(s.Round)
			r.others = append(r.others, s)
		}
	}
	if ends && !own {
		rs.ended = append(rs.ended, queue)
	}
	close(rs.news)
	rs.news = make(chan struct{})
}

// LeftError says that the worker of another queue has ended its part of the run early. That
// worker reports why.
type LeftError struct{ Queue string }

func (e *LeftError) Error() string {
	return fmt.Sprintf("the worker of queue %s has left the run", e.Queue)
}

// await calls done, with the mutex held, after each page until it returns true or an error.
func (l *Log) await(ctx context.Context, done func() (bool, error)) error {
	for {
		l.mu.Lock()
		ok, err := done()
		news := l.rounds.news
		l.mu.Unlock()
		if ok || err != nil {
			return err
		}
		select {
		case <-news:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Earlier returns what the queue's dead workers have done in a round.
func (l *Log) Earlier(round int) Earlier {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.rounds.at(round).earlier
}

// Listen passes on what the other workers write in a round, until all have arrived. It omits
// questions that have a reply. The functions must not block, or call the log.
func (l *Log) Listen(ctx context.Context, round int, status func(*Status), question func(Question)) (arrivals map[string]Arrival, err error) {
	err = l.await(ctx, func() (bool, error) {
		r := l.rounds.at(round)
		for _, s := range r.others {
			if s.Status != nil {
				status(s.Status)
			} else if _, replied := l.rounds.replies[s.Question.ID]; !replied {
				question(*s.Question)
			}
		}
		r.others = nil
		if len(r.arrivals) == l.others {
			arrivals = r.arrivals
			delete(l.rounds.byNumber, round)
			return true, nil
		}
		for _, queue := range l.rounds.ended {
			if _, arrived := r.arrivals[queue]; !arrived {
				return false, &LeftError{queue}
			}
		}
		return false, nil
	})
	return arrivals, err
}

func (l *Log) share(s shared, urgent bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open.shared = append(l.open.shared, s)
	if urgent && l.others > 0 {
		l.hurry()
	}
}

// Publish records the status of a host, together with what it has done since its last
// progress, which may be nil. A failure may stop other workers, so they get it at once.
func (l *Log) Publish(round int, s Status, p *Progress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.release(s.Host)
	l.underWay.rest(s.Host)
	if p != nil {
		l.open.progress = append(l.open.progress, *p)
	}
	l.open.shared = append(l.open.shared, shared{Round: round, Status: &s})
	if s.Failed && l.others > 0 {
		l.hurry()
	}
}

// Arrive ends the worker's part in a round.
func (l *Log) Arrive(round int, a Arrival) { l.share(shared{Round: round, Arrival: &a}, true) }

// Ask sends a question, and waits for the reply. The worker must not have arrived yet.
func (l *Log) Ask(ctx context.Context, round int, q Question) (r Reply, err error) {
	l.mu.Lock()
	l.rounds.asked++
	q.ID = l.ID + strconv.Itoa(l.rounds.asked)
	l.mu.Unlock()
	l.share(shared{Round: round, Question: &q}, true)
	err = l.await(ctx, func() (ok bool, err error) {
		if r, ok = l.rounds.replies[q.ID]; !ok && len(l.rounds.ended) > 0 {
			err = &LeftError{l.rounds.ended[0]}
		}
		return ok, err
	})
	return r, err
}

// Reply answers a question.
func (l *Log) Reply(r Reply) { l.share(shared{Reply: &r}, true) }

// Conceal has all workers, and later ones, mask a secret.
func (l *Log) Conceal(secret string) {
	if secret != "" {
		l.share(shared{Secret: secret}, false)
	}
}

// Infer is like Conceal for an inferred secret, which must not be empty.
func (l *Log) Infer(s secret.Entry) { l.share(shared{Inferred: s.Text, Kind: s.Kind}, false) }

// Inferred returns what other and earlier workers have inferred since the last call.
func (l *Log) Inferred() []secret.Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	lines := l.rounds.inferred
	l.rounds.inferred = nil
	return lines
}

// Secrets returns what other and earlier workers have concealed since the last call.
func (l *Log) Secrets() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	secrets := l.rounds.secrets
	l.rounds.secrets = nil
	return secrets
}
