package settings

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/timezone"
)

func setTimezone(c *module.Call) (module.Result, error) {
	var all []tasks.Task
	if c.Has("name") {
		all = append(all, zone{timezone.Zone{Name: c.String("name")}})
	}
	if c.Has("hwclock") {
		all = append(all, hardwareClock{c.Choice("hwclock", "UTC", "local")})
	}
	if all == nil {
		c.Invalid("nothing to do: set name or hwclock")
		return nil, c.Err()
	}
	_, err := c.Do(all...)
	return nil, err
}

// zone is a time zone with UseSystemd. The digests of saved plans do not have that field.
type zone struct{ Zone timezone.Zone }

func (z zone) task() timezone.Zone { return timezone.Zone{Name: z.Zone.Name, UseSystemd: true} }

func (z zone) String() string                        { return z.task().String() }
func (z zone) Validate() error                       { return z.task().Validate() }
func (z zone) Probe() sh.Script                      { return z.task().Probe() }
func (z zone) Sample() (before, after string)        { return z.task().Sample() }
func (z zone) Plan(got string) (tasks.Change, error) { return z.task().Plan(got) }

// hardwareClock is the task that says whether the hardware clock keeps local time.
type hardwareClock struct{ Keeps string } // "UTC" or "local"

func (hardwareClock) String() string { return "hardware clock" }

func (hardwareClock) Probe() sh.Script {
	return "if grep -qsx LOCAL /etc/adjtime; then echo local; else echo UTC; fi"
}

func (h hardwareClock) Sample() (before, after string) { return "UTC\n", h.Keeps + "\n" }

func (h hardwareClock) Plan(got string) (c tasks.Change, err error) {
	local, option := sh.Script("no"), sh.Script("--utc")
	if h.Keeps == "local" {
		local, option = "yes", "--localtime"
	}
	c.Differ("time", strings.TrimSpace(got), h.Keeps,
		"if [ -d /run/systemd/system ]; then timedatectl set-local-rtc "+local+"; else hwclock --systohc "+option+"; fi")
	return c, nil
}
