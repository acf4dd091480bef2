package lockout

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/accessfile"
	"github.com/hrun-dev/hrun/internal/printable"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// A prune reloads nothing, and an undo repeats no command. So sshd is restarted before their new login, which
// would otherwise test the old daemon. That is only safe if it had loaded all its files before: taking the
// changes back would not remove another's edit. The firewall and the network are never reloaded.

// noteCurrent creates the file "current" if no file of sshd has changed since the daemon wrote its PID, as it
// does at each start and reload.
const noteCurrent = `sshd_is_current() (
	cd /etc/ssh && [ -s /var/run/sshd.pid ] || exit
	for file in sshd_config.d $(sshd_files); do
		[ -e "$file" ] || continue
		newer=$(find -L "$file" -prune -cnewer /var/run/sshd.pid) && [ -z "$newer" ] || exit
	done
) 2>/dev/null
! sshd_is_current || true >"$dir/current"
`

// loadSSHD sets $loaded if sshd runs with its present files. If it rejects them, the undo starts.
const loadSSHD = sshd + `if [ -e "$dir/armed" ] && [ -d "$dir/access" ]; then
	if [ "$(cat "$dir/access/starts")" != "$(sshd_starts)" ]; then
		loaded=yes
	elif [ -e "$dir/current" ] && controls_sshd; then
		load_sshd >&2 || { advance armed undoing; exit 1; }
		loaded=yes
	fi
fi`

func isOfSSHD(path string) bool { return accessfile.ServiceOf(path) == accessfile.SSHD }

// noteUnloaded keeps those of the paths that only take effect once a service loads them.
func (h *Host) noteUnloaded(paths []string) {
	for _, path := range paths {
		if h.cfg.Scope != WholeRun && accessfile.ServiceOf(path) != "" && !slices.Contains(h.unloaded, path) {
			h.unloaded = append(h.unloaded, path)
		}
	}
}

// load puts the changed files of sshd into effect if it can. It returns an error if sshd rejects them.
func (h *Host) load(ctx context.Context) error {
	for _, w := range h.armed() {
		_, hasProcess := w.scripts.(process)
		if !hasProcess || !w.isRoot() || !slices.ContainsFunc(h.unloaded, isOfSSHD) {
			continue
		}
		w.renewing.Wait()
		err := w.askWithin(ctx, h.cfg.Within, w.script(extend(h.cfg.Within)+"\n"+loadSSHD))
		if fault.Is[*fault.ScriptError](err) {
			return reason(err)
		}
		if err == nil && w.last.Load().loaded {
			h.unloaded = slices.DeleteFunc(h.unloaded, isOfSSHD)
		}
	}
	return nil
}

func (h *Host) warnOfUnloaded() {
	if len(h.unloaded) > 0 {
		h.cfg.Warn(h.name, fmt.Sprintf("the new login to %s does not test the %s of these paths unless their service has been reloaded, so its next start may lock you out: %s",
			h.name, h.cfg.Scope, printable.Text(strings.Join(h.unloaded, ", "))))
	}
	h.unloaded = nil
}
