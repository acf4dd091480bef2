package wire

import (
	"strconv"
	"strings"
	"time"
)

// maxBatch limits the output kept for one batch, in bytes.
const maxBatch = 256 << 20

// answers reads what a shell says to a batch. Both outputs carry the same marks,
// and they must be those that the batch leads to, one after another: whatever
// reads the results may rely on their kinds, numbers and order.
type answers struct {
	session *Session
	each    func(Result)
	room    int   // bytes that may still be kept
	ahead   *part // of standard output: read, and not yet taken
	sent    int   // the size of the program, in bytes
	wait    wait  // for the next mark on standard output
}

// to reads everything up to the end of the batch.
func (a *answers) to(b *Batch) error {
	for _, step := range b.steps {
		if err := step(a); err != nil {
			return err
		}
	}
	return a.expect("done")
}

// peek returns the next mark, which may have come on standard output only.
func (a *answers) peek() (string, error) {
	if a.ahead == nil {
		p, ok, err := a.receive(a.session.out, a.wait)
		if err != nil {
			return "", err
		}
		if !ok || p.last {
			return "", a.session.ended(p.body, nil)
		}
		a.ahead, a.wait = &p, wait{}
	}
	return a.ahead.mark, nil
}

// take takes the next mark, and what was printed before it.
func (a *answers) take() (out, errs part, err error) {
	if _, err := a.peek(); err != nil {
		return part{}, part{}, err
	}
	out = *a.ahead
	errs, ok, err := a.receive(a.session.err, wait{unbounded: !a.session.Greeted()})
	switch {
	case err != nil:
		return part{}, part{}, err
	case !ok || errs.last:
		return part{}, part{}, a.session.ended(out.body, errs.body)
	case errs.mark != out.mark:
		return part{}, part{}, &DisorderError{errs.mark}
	}
	a.ahead = nil
	return out, errs, nil
}

// next reports whether mark is the next mark.
func (a *answers) next(mark string) (bool, error) {
	got, err := a.peek()
	return got == mark, err
}

// expect takes a mark that must be the next one.
func (a *answers) expect(mark string) error {
	if ok, err := a.next(mark); err != nil {
		return err
	} else if !ok {
		return &DisorderError{a.ahead.mark}
	}
	_, _, err := a.take()
	return err
}

// status takes the end mark of a script, which must be the next one.
func (a *answers) status(name string) (status int, out, errs part, err error) {
	mark, err := a.peek()
	if err != nil {
		return 0, part{}, part{}, err
	}
	said, ok := strings.CutPrefix(mark, "end "+name+" ")
	n, unreadable := strconv.ParseUint(said, 10, 16)
	if !ok || unreadable != nil {
		return 0, part{}, part{}, &DisorderError{mark}
	}
	out, errs, err = a.take()
	return int(n), out, errs, err
}

// start takes the start mark of a script. That the script runs is told as soon
// as one output says so: the link may break before the other does.
func (a *answers) start(s script) error {
	if ok, err := a.next(s.start()); err != nil {
		return err
	} else if ok && a.session.Started != nil {
		a.session.Started(s.kind, s.task)
	}
	err := a.expect(s.start())
	a.wait = wait{unbounded: true}
	return err
}

// script takes the two marks of a script, and passes on its result. It returns
// the status that the shell has seen.
func (a *answers) script(s script) (int, error) {
	if err := a.start(s); err != nil {
		return 0, err
	}
	began := time.Now()
	status, out, errs, err := a.status(s.String())
	if err != nil {
		return 0, err
	}
	a.keep(&out)
	a.keep(&errs)
	a.each(result(s, status, out, errs, time.Since(began)))
	return status, nil
}

// keep cuts what there is no room for.
func (a *answers) keep(p *part) {
	if len(p.body) > a.room {
		p.body, p.cut = append([]byte(nil), p.body[:a.room]...), true
	}
	a.room -= len(p.body)
}

// opening takes what a shell says before its first batch.
func (a *answers) opening(o Options) error {
	a.wait = wait{unbounded: true}
	mark, err := a.peek()
	if err != nil {
		return err
	}
	f := strings.Fields(mark)
	if len(f) == 0 || f[0] != "hello" {
		return &DisorderError{mark}
	}
	if _, _, err := a.take(); err != nil {
		return err
	}
	a.session.hello(f[1:])
	switch {
	case o.Owner != "":
		return a.lock(o)
	case o.Look:
		return a.look(o)
	}
	return nil
}

// lock takes the outcome of an attempt at the lock.
func (a *answers) lock(o Options) error {
	if err := a.expect("start lock"); err != nil {
		return err
	}
	a.wait = wait{extra: o.lockTime(), doing: "taking its lock"}
	status, out, errs, err := a.status("lock")
	if err != nil {
		return err
	}
	return a.session.locked(status, strings.TrimSpace(string(out.body)), string(errs.body))
}
