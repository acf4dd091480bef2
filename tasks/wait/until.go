// Package wait provides a task that waits for a condition.
package wait

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Until waits for a condition. It polls on the host, so it needs no more round
// trips than any other task.
//
// The timeout is based on uptime, so clock adjustments do not affect it. A hung
// check is killed at the timeout, or after 10 s in a probe. This needs
// timeout(1) and setsid(1), which Debian and busybox provide.
type Until struct {
	Name string // the condition, e.g. "the cluster has quorum"

	// Holds is a read-only script that exits 0 once the condition holds. Other
	// statuses mean "not yet", since the check often depends on the daemon that
	// it waits for. A timeout shows the output of its last complete run. Status
	// 126 or 127 (cannot run the command) fails the wait immediately.
	Holds sh.Script

	Within time.Duration // timeout, rounded up to whole seconds; 0 means 60 s
	Every  time.Duration // interval between checks, at least 10 ms; 0 means 1 s

	secrets []sh.Secret // of the condition
}

var _ tasks.Task = Until{}

func (u Until) withDefaults() Until {
	if u.Within == 0 {
		u.Within = time.Minute
	}
	if u.Every == 0 {
		u.Every = time.Second
	}
	return u
}

// Validate checks the name, condition, timeout and interval.
func (u Until) Validate() error {
	u = u.withDefaults()
	var errs []error
	if u.Name == "" || strings.ContainsAny(u.Name, "\n\r") {
		errs = append(errs, fmt.Errorf("name %q must be a single non-empty line", u.Name))
	}
	if strings.TrimSpace(string(u.Holds)) == "" {
		errs = append(errs, errors.New("there is no condition"))
	}
	if u.Within < 0 || u.Every < 10*time.Millisecond {
		errs = append(errs, fmt.Errorf("invalid Within (%v) or Every (%v): Within cannot be negative, and Every must be at least 10ms", u.Within, u.Every))
	}
	return errors.Join(errs...)
}

// Secrets returns the secrets of the condition passed to [For].
func (u Until) Secrets() []sh.Secret { return u.secrets }

func (u Until) String() string { return "wait until " + u.Name }

// Probe prints "holds" or "not yet".
func (u Until) Probe() sh.Script {
	return "left=10\nif " + u.look() + " >/dev/null; then echo holds; else echo not yet; fi"
}

// Sample simulates a host where the condition does not hold yet.
func (Until) Sample() (before, after string) { return "not yet\n", "holds\n" }

// Plan returns one step unless the condition holds. It sets Waits either way.
func (u Until) Plan(got string) (c tasks.Change, err error) {
	if err := u.Validate(); err != nil {
		return c, err
	}
	c.Waits = true
	switch got {
	case "holds\n":
		return c, nil
	case "not yet\n":
		c.Add(tasks.Step{
			Op: tasks.Run, Field: "condition", Was: "not yet", Want: "holds", Do: u.poll(),
			Summary: tasks.Summary{Planned: "would wait", Done: "condition met", Complete: true},
		})
		return c, nil
	}
	return tasks.Change{}, fmt.Errorf("probe printed %q, want holds or not yet", got)
}

// look checks once, for at most $left seconds. The script is piped in, because
// arguments are visible to all users. It runs in the background of a new
// session so that all of it can be killed: busybox timeout signals only the
// shell, which defers traps during a foreground command.
func (u Until) look() sh.Script {
	return sh.Feed([]byte(`trap 'trap : TERM; kill -TERM 0; exit 124' TERM
(
`+string(u.Holds)+`
) </dev/null 2>&1 &
wait $!
`), `timeout "$left" setsid sh`)
}

// poll checks until the condition holds or the wait times out. If that cuts a check short, it shows
// the output of the one before.
func (u Until) poll() sh.Script {
	u = u.withDefaults()
	within := strconv.FormatInt(int64((u.Within+time.Second-1)/time.Second), 10)
	every := strconv.FormatFloat(u.Every.Seconds(), 'f', -1, 64)
	return `(
now() { { read -r up rest </proc/uptime; } 2>/dev/null || up=$(date +%s); }
now || exit
end=$((${up%.*} + ` + sh.Script(within) + `)) left=` + sh.Script(within) + ` before=
while :; do
	said=$(` + u.look() + `)
	rc=$?
	case $rc in
	0) exit 0 ;;
	126|127) printf '%s\n' "$said" >&2; exit $rc ;;
	esac
	now || exit
	left=$((end - ${up%.*}))
	[ "$left" -gt 0 ] || break
	before=$said
	sleep ` + sh.Script(every) + `
done
case $rc in 124|137|143) said=${before:-$said} ;; esac
printf '%s\n' "$said" >&2
` + sh.Cmd("echo", "timed out after "+within+" s: "+u.Name) + ` >&2
exit 1
)`
}
