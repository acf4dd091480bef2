package outage

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Answered waits for 20 consecutive successful responses from a polled service,
// counted from the start of the task. That takes one second at the default
// interval.
type Answered struct {
	Asking Asking
	After  string        // the preceding event, e.g. "standby"; lower-case letters, digits, spaces and dashes; unique per Asking
	Within time.Duration // timeout, rounded up to whole seconds; 0 means 60 s
}

var _ tasks.Task = Answered{}

var words = lazyregexp.New(`^[a-z0-9][a-z0-9 -]*$`)

// Validate checks After, Within and Asking.
func (a Answered) Validate() error {
	if !words().MatchString(a.After) {
		return fmt.Errorf("after %q: want lower-case letters, digits, spaces and dashes", a.After)
	}
	if a.Within < 0 {
		return fmt.Errorf("the timeout %v is negative", a.Within)
	}
	return a.Asking.Validate()
}

func (a Answered) String() string {
	return "wait until " + a.Asking.Request.String() + " answers after " + a.After
}

// Secrets returns the secrets of Asking.
func (a Answered) Secrets() []sh.Secret { return a.Asking.Secrets() }

// Probe prints "answers", "not yet", or "nobody asks".
func (a Answered) Probe() sh.Script {
	return a.Asking.guarded().Guard.Look() + `if [ "$state" != stands ]; then echo nobody asks; exit 0; fi
[ -e "$dir/log" ] || { echo not yet; exit 0; }
grep -qxF ` + sh.Word("answers after "+a.After) + ` "$dir/log"
case $? in 0) echo answers ;; 1) echo not yet ;; *) exit 2 ;; esac`
}

// Plan waits unless the service has already recovered. It returns
// [ErrNobodyAsks] if polling is not active.
func (a Answered) Plan(got string) (c tasks.Change, err error) {
	switch state := strings.TrimSpace(got); state {
	case "answers":
	case "not yet":
		c.Waits = true
		c.Add(tasks.Step{
			Op: tasks.Run, Field: "condition", Was: state, Want: "answers", Do: a.poll(),
			Summary: tasks.Summary{Planned: "would wait", Done: "answered", Complete: true},
		})
	case "nobody asks":
		err = ErrNobodyAsks
	default:
		err = fmt.Errorf("probe printed %q, want answers, not yet or nobody asks", got)
	}
	return c, err
}

// poll waits, and marks the start and end of the wait in the log.
func (a Answered) poll() sh.Script {
	within := a.Within
	if within == 0 {
		within = time.Minute
	}
	seconds := strconv.FormatInt(int64((within+time.Second-1)/time.Second), 10)
	return "(\n" + a.Asking.guarded().Guard.Look() + `[ "$state" = stands ] || { echo the service is not being polled >&2; exit 1; }
echo ` + sh.Word("after "+a.After) + ` >>"$dir/log"
read -r up rest </proc/uptime || exit
end=$((${up%.*} + ` + sh.Script(seconds) + `))
until [ "$(sed -n '/^after ` + sh.Script(a.After) + `$/,$p' "$dir/log" | tail -n 20 | grep -c ` + sh.Word(a.Asking.Request.good()) + `)" = 20 ]; do
	read -r up rest </proc/uptime || exit
	[ "${up%.*}" -lt "$end" ] || { ` + sh.Cmd("echo", a.Asking.Request.String()+" still does not answer after "+seconds+" s") + ` >&2; exit 1; }
	sleep 0.2 2>/dev/null || sleep 1
done
echo ` + sh.Word("answers after "+a.After) + ` >>"$dir/log"
)`
}

// Sample simulates a service that is not responding yet.
func (Answered) Sample() (before, after string) { return "not yet\n", "answers\n" }
