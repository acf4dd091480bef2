// Package parts lists, selects and times the parts of a long check.
package parts

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"
)

// Limit is how long a part may take.
const Limit = 25 * time.Minute

// Part is an independently runnable section of a long check.
type Part struct {
	Name      string   // such as "faults/two"
	Minutes   int      // that it takes on two cores
	Estimated bool     // Minutes has not been measured
	Work      []string // what the check does for it
}

// Parse reads a table with a name, minutes and work on each line. Estimated minutes start
// with "~". An indented line continues the work, and one that starts with "#" is a comment.
func Parse(table string) (all []Part, err error) {
	for line := range strings.Lines(table) {
		fields := strings.Fields(line)
		switch {
		case len(fields) == 0 || strings.HasPrefix(fields[0], "#"):
		case !strings.HasPrefix(line, fields[0]) && len(all) > 0:
			all[len(all)-1].Work = append(all[len(all)-1].Work, fields...)
		case len(fields) < 3:
			return nil, fmt.Errorf("part %s: want a name, minutes and work", fields[0])
		case slices.ContainsFunc(all, func(p Part) bool { return p.Name == fields[0] }):
			return nil, fmt.Errorf("part %s is listed twice", fields[0])
		default:
			p := Part{Name: fields[0], Work: fields[2:]}
			minutes, estimated := strings.CutPrefix(fields[1], "~")
			p.Minutes, err = strconv.Atoi(minutes)
			if err != nil || p.Minutes < 1 || p.Minutes > int(Limit.Minutes()) {
				return nil, fmt.Errorf("part %s: the minutes must be between 1 and %.0f; split a longer part", p.Name, Limit.Minutes())
			}
			p.Estimated = estimated
			all = append(all, p)
		}
	}
	return all, nil
}

// List prints the parts with their times, and how to run them with the mage target.
func List(out io.Writer, target string, all []Part) error {
	table, total := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0), 0
	fmt.Fprintln(table, "PART\tMINUTES\tRUNS")
	for _, p := range all {
		minutes := strconv.Itoa(p.Minutes)
		if p.Estimated {
			minutes = "~" + minutes
		}
		fmt.Fprintf(table, "%s\t%7s\t%s\n", p.Name, minutes, strings.Join(p.Work, " "))
		total += p.Minutes
	}
	fmt.Fprintf(table, "all\t%7d\n\nTimes are for two cores; ~ marks an estimate. Select parts by name, prefix or pattern:\n\n", total)
	fmt.Fprintf(table, "    go tool mage %s -run=%s,%s\n", target, all[0].Name, strings.Split(all[len(all)-1].Name, "/")[0])
	return table.Flush()
}

// Select returns the parts that a list with commas names, in the table's order. An item is
// "all", a name, what precedes a slash in one, or a pattern of [path.Match].
func Select(all []Part, list string) ([]Part, error) {
	chosen := map[string]bool{}
	for item := range strings.SplitSeq(list, ",") {
		item, found := strings.TrimSpace(item), false
		for _, p := range all {
			if matches, _ := path.Match(item, p.Name); matches || item == "all" || strings.HasPrefix(p.Name, item+"/") {
				chosen[p.Name], found = true, true
			}
		}
		if !found {
			return nil, fmt.Errorf("no part is named %q; leave out -run to list them", item)
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(p Part) bool { return !chosen[p.Name] }), nil
}

// Run runs the parts one after the other, and prints the result and the time of each. The
// context of a part ends after [Limit]. A failure does not stop the next part; the end of ctx does.
func Run(ctx context.Context, out io.Writer, selected []Part, run func(context.Context, Part) error) (failed error) {
	var summary strings.Builder
	for _, p := range selected {
		if ctx.Err() != nil {
			fmt.Fprintf(&summary, "%-7s %12s  %s\n", "not run", "", p.Name)
			failed = errors.Join(failed, fmt.Errorf("%s: %w", p.Name, context.Cause(ctx)))
			continue
		}
		fmt.Fprintf(out, "--- %s, about %d min\n", p.Name, p.Minutes)
		limited, cancel := context.WithTimeoutCause(ctx, Limit, fmt.Errorf("it has reached its limit of %.0f minutes", Limit.Minutes()))
		began, result := time.Now(), "passed"
		if err := run(limited, p); err != nil {
			result, failed = "FAILED", errors.Join(failed, fmt.Errorf("%s: %w", p.Name, err))
		}
		cancel()
		fmt.Fprintf(&summary, "%-7s %8.1f min  %s\n", result, time.Since(began).Minutes(), p.Name)
	}
	fmt.Fprint(out, "\n", summary.String())
	return failed
}

// UntilSignal returns a context that SIGINT and SIGTERM end, and SIGHUP unless that is ignored.
func UntilSignal() (context.Context, context.CancelFunc) {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) {
		signals = append(signals, syscall.SIGHUP)
	}
	return signal.NotifyContext(context.Background(), signals...)
}
