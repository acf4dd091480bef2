package ship

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// healthy is the condition that systemd has a release, that its process has settled, and that its health
// check holds.
type healthy struct {
	service Service
	release string
	saved   bool // use the release's own check, since an earlier one may listen on another port
	again   bool // after a rollback
}

const defaultWithin = 30 * time.Second

func (c healthy) await() wait.Until { return wait.For(c, c.limit()) }

func (c healthy) limit() time.Duration {
	within := c.service.Within
	if c.again { // too short a limit may be why the new release has failed
		within = max(within, defaultWithin)
	}
	return c.service.Settle + within
}

func (c healthy) String() string {
	if c.again {
		return c.service.Name + " is healthy again"
	}
	return c.service.Name + " is healthy"
}

func (healthy) Validate() error { return nil }

func (c healthy) Secrets() []sh.Secret { return c.service.healthSecrets() }

// Look compares the start of the process with that of a new one, because /proc/uptime has another
// origin in some containers. Both are in hundredths of a second; see proc_pid_stat(5).
//
// The health check runs only once the release's own process has settled, so that one that hangs does not
// also hold up the probes ahead of the wait. A process that only has to settle prints nothing, since the
// wait would show that in place of a later check that it cuts short.
//
// The timer ends the session that [wait.Until] gives each look, whose own limit in a probe may be longer.
func (c healthy) Look() sh.Script {
	s := c.service
	check := sh.Subshell(s.healthScript())
	if c.saved {
		check = sh.Cmd("sh", s.dir(c.release)+healthFile)
	}
	settle := sh.Script(strconv.FormatInt(int64(s.Settle/(10*time.Millisecond)), 10))
	limit := sh.Script(strconv.FormatFloat(math.Ceil(c.limit().Seconds()), 'f', 0, 64))
	return `show() { systemctl show --value -p "$1" ` + sh.Word(s.unitName()) + `; }
fail() { journalctl -q --no-pager -o cat -n 10 "_SYSTEMD_INVOCATION_ID=$(show InvocationID)"; printf '%s\n' "$1"; exit 1; }
started() { read -r stat <"/proc/$1/stat" && set -- ${stat##*') '} && echo "${20}"; }
settled() {
	began=$(started "$(show MainPID)" 2>/dev/null) || fail "the process has ended$(show ExecMainStatus | sed -n 's/^[1-9]/ with status &/p')"
	[ $(($(started self) - began)) -lt ` + settle + ` ] || return 0
	restarts=$(show NRestarts)
	[ "$restarts" != 0 ] || exit 1
	fail "the process has not kept running; systemd has restarted it $restarts times"
}
case $(show EnvironmentFiles) in *` + sh.Word(s.dir(c.release)+"/") + `*) ;; *) echo 'systemd has not loaded this release'; exit 1 ;; esac
case $(readlink "/proc/$(show MainPID)/cwd") in
` + sh.Word(s.dir(c.release)+"/") + `*) ;;
` + sh.Word(s.releasesDir()+"/") + `*) echo 'the process of another release is still running'; exit 1 ;;
esac
settled
trap 'trap "" TERM; fail "the health check has not finished in time"' TERM
sleep ` + limit + ` >/dev/null 2>&1 &
timer=$!
(
	answer=$( ` + check + ` 2>&1)
	status=$?
	kill -KILL $timer
	settled
	[ "$status" = 0 ] || fail "the health check fails: $answer"
) &
wait $timer 2>/dev/null && kill -TERM 0
wait $!`
}

func (s Service) healthScript() sh.Script {
	if s.Health == nil {
		return "true"
	}
	return s.Health.Look()
}

func (s Service) healthSecrets() []sh.Secret {
	holder, ok := s.Health.(tasks.Secretive)
	if !ok {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(holder.Secrets()), sh.Secret.IsZero)
}

func (s Service) saveHealth(name string) tasks.Task {
	path := s.dir(name) + healthFile
	script := string(s.healthScript()) + "\n"
	if len(s.healthSecrets()) > 0 {
		return file.Secret{Path: path, Body: sh.NewSecret(script), Owner: root}
	}
	return file.Content{Path: path, Body: script, Mode: 0o600, Owner: root}
}
