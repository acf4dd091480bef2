package systemssh

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
)

var versionLine = lazyregexp.New(`(?m)^OpenSSH_(\d+)\.(\d+)`)

// Outdated returns a warning for each program on the host's route that is older than OpenSSH 8.5. It asks
// each program once. Logins work all the same.
func (d *Dialer) Outdated(ctx context.Context, h inventory.Host) (warnings []string) {
	for _, hop := range d.chain(h) {
		program := hop.Connection.SSHProgram
		_, asked := d.versioned.LoadOrStore(program, true)
		if asked || program == "" {
			continue
		}
		v := d.versionOf(ctx, program)
		if v != nil && slices.Compare(v, []int{8, 5}) < 0 {
			warnings = append(warnings, fmt.Sprintf("%s is OpenSSH %d.%d, with which a server can imitate the prompt for a key's passphrase; "+
				"install 8.5 or later, or set hrun_ssh_client=builtin", program, v[0], v[1]))
		}
	}
	return warnings
}

// versionOf returns the major and minor version, or nil.
func (d *Dialer) versionOf(ctx context.Context, program string) []int {
	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, "-V")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.WaitDelay = time.Second
	out, _ := cmd.CombinedOutput() // a wrapper may not know the flag
	m := versionLine().FindStringSubmatch(string(out))
	if m == nil {
		return nil
	}
	major, _ := strconv.Atoi(m[1])
	minor, _ := strconv.Atoi(m[2])
	return []int{major, minor}
}
