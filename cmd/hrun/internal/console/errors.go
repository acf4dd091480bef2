package console

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact/sourceline"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// PrintErrors prints every error that no reporter has printed yet. It may quote a host.
func (c *Console) PrintErrors(err error) {
	for _, e := range foldHosts(cmderr.Flatten(err)) {
		if c.Concluded && (cmderr.Is[*runner.StoppedError](e) || cmderr.Is[*runner.NotCreatedError](e)) {
			continue
		}
		if panicked, ok := e.(*runner.PanicError); ok {
			c.printPanic(panicked)
		} else if !cmderr.Reported(e) {
			c.printError(cmp.Or(c.ErrorPrefix, c.Name+": ") + report.Excerpt(c.WithName(c.Masked(e.Error()))))
			c.printQuote(e)
		}
	}
	if line := lockSummary(err); line != "" && !c.Concluded {
		c.printError(cmp.Or(c.ErrorPrefix, c.Name+": ") + line)
	}
}

// printQuote prints the line of YAML or of a template that an error is about, unless it holds a secret.
func (c *Console) printQuote(err error) {
	if _, line := sourceline.Of(err); line != "" && c.Masked(line) == line {
		_, _ = fmt.Fprintln(c.Stderr, "    | "+reporttext.Clean(line))
	}
}

// lockSummary returns the last line of a run that did not get a lock, or "". It is for
// reports that do not end with their errors.
func lockSummary(err error) string {
	var hosts []string
	for _, e := range cmderr.Flatten(err) {
		if locked, ok := errors.AsType[*runner.LockedError](e); ok && !slices.Contains(hosts, locked.Host) {
			hosts = append(hosts, locked.Host)
		}
	}
	if hosts == nil {
		return ""
	}
	return "another run holds the lock of " + strings.Join(hosts, ", ") + "; run again when it has ended, or wait for it with --lock-wait"
}

// foldHosts turns a mistake that a recipe has made on several hosts into one error, and adds
// its place in the source.
func foldHosts(errs []error) (folded []error) {
	known := map[[3]string]*mistake{}
	for _, err := range errs {
		work, ok := errors.AsType[*program.HostWorkError](err)
		if !ok {
			folded = append(folded, err)
			continue
		}
		before, after, ok := strings.Cut(err.Error(), ": host "+work.Host+": ")
		if !ok { // the name is masked
			folded = append(folded, err)
			continue
		}
		source := ""
		if placed, ok := errors.AsType[*program.PlacedError](err); ok {
			source = placed.Caller.String()
		}
		key := [3]string{before, after, source}
		if known[key] == nil {
			known[key] = &mistake{before: before, after: after, source: source}
			folded = append(folded, known[key])
		}
		known[key].hosts = append(known[key].hosts, work.Host)
	}
	return folded
}

// mistake is an error of a recipe, with the text before and after the hosts that it affects.
type mistake struct {
	before, after, source string
	hosts                 []string
}

func (m *mistake) Error() string {
	const most = 3
	hosts := "host " + m.hosts[0]
	if n := len(m.hosts); n > most {
		hosts = fmt.Sprintf("hosts %s and %d more", strings.Join(m.hosts[:most], ", "), n-most)
	} else if n > 1 {
		hosts = "hosts " + strings.Join(m.hosts, ", ")
	}
	text := m.before + ": " + hosts + ": " + m.after
	if m.source != "" {
		text += "\nsource: " + m.source
	}
	return text
}
