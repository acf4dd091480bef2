package preflight

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ClockWithin is the default of [Clock].
const ClockWithin = 30 * time.Second

// Clock checks that the host's clock is close to the control node's, and thus to
// those of the other checked hosts. It is read-only; Plan returns a [*ClockError]
// if the offset is too large.
//
// The offset is measured in whole seconds at the start of the run, and includes
// network latency. It detects unsynchronized clocks, but does not measure
// accuracy.
type Clock struct {
	Within time.Duration // maximum offset, in whole seconds; default 30s
}

var (
	_ tasks.Task    = Clock{}
	_ tasks.Sampler = Clock{}
)

// ClockError says that a host's clock is off.
type ClockError struct {
	Ahead  time.Duration // offset from the control node; negative if behind
	Within time.Duration // maximum offset allowed
}

func (e *ClockError) Error() string {
	off := fmt.Sprintf("%v ahead of", e.Ahead)
	if e.Ahead < 0 {
		off = fmt.Sprintf("%v behind", -e.Ahead)
	}
	return fmt.Sprintf("the host's clock is %s the control node's, and the limit is %v: "+
		"run date on both, and synchronize the one that is wrong (timedatectl, systemd-timesyncd, chrony)", off, e.Within)
}

func (c Clock) within() time.Duration { return cmp.Or(c.Within, ClockWithin) }

// Validate rejects a limit that is too small to measure.
func (c Clock) Validate() error {
	if c.within() < time.Second || c.within()%time.Second != 0 {
		return fmt.Errorf("clocks within %v: want whole seconds, at least 1s", c.Within)
	}
	return nil
}

func (Clock) String() string { return "the clock is right" }

// Probe prints "right", or the offset in seconds. The shell measured it at
// startup, because probes must not read the clock.
func (c Clock) Probe() sh.Script {
	bound := strconv.FormatInt(int64(c.within()/time.Second), 10)
	return sh.Script(`case ${hrun_ahead#-} in
''|*[!0-9]*) printf 'the shell does not know how far the clock is ahead: "%s"\n' "$hrun_ahead" >&2; exit 2 ;;
esac
if [ "$hrun_ahead" -le ` + bound + ` ] && [ "$hrun_ahead" -ge -` + bound + ` ]; then echo right; else echo "$hrun_ahead"; fi`)
}

// Question implements [tasks.Questioner]: the probe needs no shell of its own.
func (c Clock) Question() tasks.Question { return tasks.Question{Probe: c.Probe(), Answer: c.Probe()} }

// Plan fails if the offset exceeds the limit.
func (c Clock) Plan(got string) (none tasks.Change, err error) {
	if err := c.Validate(); err != nil {
		return none, err
	}
	said := strings.TrimSpace(got)
	if said == "right" {
		return none, nil
	}
	ahead, err := strconv.ParseInt(said, 10, 64)
	if err != nil {
		return none, errors.New("the probe printed " + strconv.Quote(got) + ", want right or a number of seconds")
	}
	return none, &ClockError{Ahead: time.Duration(ahead) * time.Second, Within: c.within()}
}

// Sample simulates a correct clock.
func (Clock) Sample() (before, after string) { return "right\n", "right\n" }
