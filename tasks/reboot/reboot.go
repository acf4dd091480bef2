// Package reboot reboots hosts, either when they report that they need it or as
// a handler for a change.
//
// The run continues once the host reports a new boot ID (see random(4)). The
// host must come back to an SSH login unattended, without asking for a
// passphrase, for example.
package reboot

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/script/errexit"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// within is the default reboot timeout.
const within = 10 * time.Minute

// Host reboots the host if it needs a reboot. The task fails if it still needs
// one afterwards.
type Host struct {
	Name string // optional; distinguishes several reboot tasks on one host, e.g. "kernel"

	// When is a read-only script that exits 0 if a reboot is needed, 1 if not,
	// and with any other status if it cannot tell. Its output is shown as the
	// reason. Empty checks Debian's /var/run/reboot-required and lists the
	// packages in /var/run/reboot-required.pkgs. These files are only written
	// if a package such as unattended-upgrades is installed.
	//
	// Use [DNF] or [Zypper] on other distributions.
	When sh.Script

	// Within is the timeout for going down, and again for coming back; 0 means
	// 10 minutes.
	Within time.Duration
}

var _ tasks.Sampler = Host{}

// Values of [Host.When] for distributions other than Debian.
const (
	// DNF is for RHEL and Fedora. It needs the package dnf-plugins-core, or with dnf 5
	// dnf5-plugins. dnf exits 1 both if a reboot is needed and if something is wrong.
	DNF sh.Script = `said=$(LC_ALL=C dnf needs-restarting -r)
case $?$said in 0*) exit 1 ;; 1*'Reboot is required'*) exit 0 ;; *) exit 2 ;; esac`

	// Zypper is for openSUSE and SUSE Linux Enterprise.
	Zypper sh.Script = `ZYPP_LOGFILE=/dev/null zypper --quiet needs-rebooting >/dev/null
case $? in 102) exit 0 ;; 0) exit 1 ;; *) exit 2 ;; esac`
)

// Validate rejects a negative Within and a multi-line Name.
func (h Host) Validate() error {
	if h.Within < 0 {
		return fmt.Errorf("within %s is negative", h.Within)
	}
	if strings.ContainsAny(h.Name, "\n\x00") {
		return fmt.Errorf("name %q must be a single line", h.Name)
	}
	return nil
}

// String returns "reboot", or "reboot NAME".
func (h Host) String() string { return strings.TrimSpace("reboot " + h.Name) }

// required is the default of When.
const required = `[ -e /var/run/reboot-required ] || exit 1
if [ -e /var/run/reboot-required.pkgs ]; then sort -u /var/run/reboot-required.pkgs || exit 2; fi`

// Probe prints "no", or "yes" followed by the output of When.
func (h Host) Probe() sh.Script {
	when := h.When
	if when == "" {
		when = required
	}
	return `why=$(
` + errexit.Isolated(when) + `
)
case $? in
0) echo yes; printf '%s\n' "$why" ;;
1) echo no ;;
*) exit 2 ;;
esac`
}

// Plan reboots the host if the answer is yes.
func (h Host) Plan(got string) (c tasks.Change, err error) {
	answer, why, _ := strings.Cut(got, "\n")
	switch answer {
	case "no":
		return c, nil
	case "yes":
	default:
		return c, fmt.Errorf("probe printed %q", got)
	}
	was := "needed"
	if words := strings.Fields(why); len(words) > 0 {
		was += ": " + strings.Join(words, " ")
	}
	now := Now{h.Within}
	c.Add(tasks.Step{
		Op: tasks.Run, Field: "reboot", Was: was, Want: "done", Do: now.Do(),
		Summary: tasks.Summary{Planned: "would reboot", Done: "rebooted", Complete: strings.TrimSpace(why) == ""},
	})
	c.Reboots = now.Reboots()
	return c, nil
}

// Sample simulates a host that needs a reboot.
func (h Host) Sample() (before, after string) { return "yes\n\n", "no\n" }
