package wire

import (
	"fmt"
	"path"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/session/filebatch"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// series adds the links from a position on whose writes can be done together, and returns
// their number. Unlike the scripts of tasks, that of a series keeps the nonce, so that it can
// mark the start of each rename. Until the first one, it counts as a guard.
func (c *chain) series(first int) int {
	var files []filebatch.File
	for _, l := range alike(c.links[first:min(first+filebatch.MaxFiles, len(c.links))]) {
		if l.Write == nil {
			break
		}
		files = append(files, filebatch.File{Write: l.Write, Notify: l.Notify, Edit: l.Edit, Announce: sh.Cmd("_m", script{Applied, l.Task}.start())})
	}
	files = files[:filebatch.Len(files)]
	links := c.links[first : first+len(files)]
	guarded := script{Guarded, links[0].Task}
	c.runs(guarded)
	fmt.Fprintf(&c.b, "_m '%s'\n", guarded.start())
	c.keepLogin(first, links)
	done := c.recordSeries(first, links)
	c.runSeries(links[0].Prologue+filebatch.Script(files, umaskAfter(links[0].Prologue)), len(files))
	fmt.Fprintf(&c.b, "_rc=$? _ok=1 _s=; _m \"end series $_rc\"\ncase $_rc in 0) ;; %d) %s ;; *) %s ;; esac\n", filebatch.Declined, stop(first), stop(c.failed))
	c.b.WriteString(string(done + program.NoteSynced(links[0].Notify)))
	verified := c.observe(probesOf(links), minWritten, func(int) string { return "_ok=$((_ok && !_rc)); " })
	fmt.Fprintf(&c.b, "[ $((_ok && !_rc)) = 1 ] || %s\n", stop(c.failed))
	c.parts = append(c.parts, func(a *answers) (int, error) {
		if err := a.start(guarded); err != nil {
			return 0, err
		}
		if at, err := a.endsAt(first); err != nil || at != goesOn {
			return at, err
		}
		status, err := a.series(links)
		switch {
		case err != nil:
			return 0, err
		case status == filebatch.Declined:
			return first, nil
		case status != 0:
			return c.failed, nil
		}
		if err := verified(a, 0); err != nil {
			return 0, err
		}
		return a.endsAt(c.failed) // as it does if a probe has failed
	})
	return len(links)
}

// umaskAfter returns a word for the umask that a script has after its [Prologue].
func umaskAfter(prologue sh.Script) sh.Script {
	if prologue == "" {
		return "022"
	}
	return "$hrun_umask"
}

// keepLogin ends the chain before a series in which a file would be written under an outdated login.
func (c *chain) keepLogin(first int, links []Link) {
	if links[0].Fresh {
		fmt.Fprintf(&c.b, "%s || %s\n", c.fresh(first), stop(first))
	}
	if len(links) < 2 || !links[1].Fresh {
		return
	}
	words := []string{path.Dir(links[0].Write.Path)}
	for _, l := range links[:len(links)-1] {
		words = append(words, path.Base(l.Write.Path))
	}
	c.define(deciding)
	fmt.Fprintf(&c.b, "! %s || %s\n", sh.Cmd("_decides", words...), stop(first))
}

// series takes the marks of a series after its first, and returns its status. A link is applied once the next
// one starts. The last one to start has the outcome of the whole script.
func (a *answers) series(links []Link) (int, error) {
	began, started := time.Now(), 0
	finish := func(status int, out, errs part) {
		a.each(result(script{Applied, links[max(started-1, 0)].Task}, status, out, errs, time.Since(began)))
		began = time.Now()
	}
	for ; started < len(links); started++ {
		s := script{Applied, links[started].Task}
		if starts, err := a.next(s.start()); err != nil {
			return 0, err
		} else if !starts {
			break
		}
		if started > 0 {
			finish(0, part{}, part{})
		}
		if err := a.start(s); err != nil {
			return 0, err
		}
	}
	status, out, errs, err := a.status("series")
	switch {
	case err != nil:
		return 0, err
	case status == 0 && started < len(links):
		return 0, &DisorderError{"end series 0"}
	case status != filebatch.Declined:
		finish(status, out, errs)
	}
	return status, nil
}
