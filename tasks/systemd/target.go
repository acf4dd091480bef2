package systemd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/writable"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// DefaultTarget sets the target that the host boots into, such as
// "multi-user.target". Running units are not affected. Plan returns an
// [UnknownError] if the target is not installed.
type DefaultTarget string

var (
	_ tasks.Task    = DefaultTarget("")
	_ tasks.Sampler = DefaultTarget("")
)

// Validate checks the target name.
func (d DefaultTarget) Validate() error {
	if d == "default.target" {
		return errors.New("default.target is only a link; name the target to boot into")
	}
	if !strings.HasSuffix(string(d), ".target") {
		return fmt.Errorf("%q is not a full target name, such as multi-user.target", string(d))
	}
	return checkName(string(d))
}

// String returns "default target".
func (d DefaultTarget) String() string { return "default target" }

// Probe prints the current target. If that differs, it adds any reason why the
// desired one cannot be set: "not-found", "masked", or "alias", which
// systemctl(1) would resolve.
func (d DefaultTarget) Probe() sh.Script {
	return "now=$(systemctl get-default) " + orElsewhere + `
echo "$now"
if [ "$now" != ` + sh.Word(string(d)) + ` ]; then
	state=$(` + sh.Cmd("systemctl", "is-enabled", string(d)) + ` 2>/dev/null)
	case $state in
	''|not-found) echo not-found ;;
	masked*) echo masked ;;
	alias) echo alias ;;
	esac
fi`
}

// Plan compares the names.
func (d DefaultTarget) Plan(got string) (c tasks.Change, err error) {
	if err := d.Validate(); err != nil {
		return c, err
	}
	if err := judgeInit(got); err != nil {
		return c, err
	}
	now, why, _ := strings.Cut(strings.TrimSuffix(got, "\n"), "\n")
	if DefaultTarget(now).Validate() != nil {
		return c, fmt.Errorf("systemctl get-default printed %q", now)
	}
	switch why {
	case "not-found":
		return c, &UnknownError{Unit: string(d)}
	case "masked":
		return c, fmt.Errorf("%s is masked, so the host cannot boot into it", string(d))
	case "alias":
		return c, fmt.Errorf("%s is an alias: use the target's real name, shown by \"systemctl cat %[1]s\"", string(d))
	}
	c.Differ("target", now, string(d), sh.Cmd("systemctl", "set-default", string(d)))
	writable.Need(&c, directory+"/default.target")
	return c, nil
}

// Sample simulates a host with systemd's stock default target.
func (d DefaultTarget) Sample() (before, after string) {
	return "graphical.target\n", string(d) + "\n"
}
