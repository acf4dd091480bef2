package ship

import (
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

func (c healthy) await() wait.Until {
	within := c.service.Within
	if c.again { // too short a limit may be why the new release has failed
		within = max(within, defaultWithin)
	}
	return wait.For(c, c.service.Settle+within)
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
func (c healthy) Look() sh.Script {
	s := c.service
	check := sh.Subshell(s.healthScript())
	log := sh.Script(`journalctl -q --no-pager -o cat -n 10 "_SYSTEMD_INVOCATION_ID=$(show InvocationID)"`)
	if c.saved {
		check = sh.Cmd("sh", s.dir(c.release)+healthFile)
		log = sh.Cmd("echo", "see journalctl -u "+s.Name) // this run cannot mask the secrets of an earlier release
	}
	settle := sh.Script(strconv.FormatInt(int64(s.Settle/(10*time.Millisecond)), 10))
	return `show() { systemctl show --value -p "$1" ` + sh.Word(s.unitName()) + `; }
fail() { ` + log + `; printf '%s\n' "$1"; exit 1; }
started() { read -r stat <"/proc/$1/stat" && set -- ${stat##*') '} && echo "${20}"; }
case $(show EnvironmentFiles) in *` + sh.Word(s.dir(c.release)+"/") + `*) ;; *) echo 'systemd has not loaded this release'; exit 1 ;; esac
answer=$( ` + check + ` 2>&1)
status=$?
began=$(started "$(show MainPID)" 2>/dev/null) || fail "the process has ended$(show ExecMainStatus | sed -n 's/^[1-9]/ with status &/p')"
[ $(($(started self) - began)) -ge ` + settle + ` ] || fail "the process has not kept running; systemd has restarted it $(show NRestarts) times"
[ "$status" = 0 ] || fail "the health check fails: $answer"`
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
