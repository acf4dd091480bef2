package lockout

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect/accessfile"
	"github.com/hrun-dev/hrun/internal/text/printable"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A prune reloads nothing, and an undo repeats no command. So sshd is restarted before their new login, which
// would otherwise test the old daemon. That is only safe if it had loaded all its files before: taking the
// changes back would not remove another's edit. The firewall and the network are never reloaded.

// assessSSHD runs before the first change of a file of sshd. It creates the file "valid" if sshd accepts its
// configuration, and "risky" if it must not be restarted.
const assessSSHD = sshd + `! sshd -t >/dev/null 2>&1 || true >"$dir/valid" || exit
if ! sshd_may_restart; then
	true >"$dir/risky"
elif [ ! -d "$dir/access" ]; then
	mkdir "$dir/access" && save_sshd
fi || exit
daemon_start >"$dir/assessed" || :`

// loadSSHD takes the changed paths, and sets $loaded if sshd runs with them. If it rejects them, the undo starts.
// It restarts the units that are active now, since an undo may have switched between the socket and the service.
const loadSSHD = sshd + `reject() { advance armed undoing; exit 1; }
if [ -e "$dir/armed" ]; then
	[ ! -e "$dir/valid" ] || test_sshd || reject
	if [ ! -e "$dir/risky" ] && { [ -n "$(active_sshd)" ] || find_daemon; }; then
		load_sshd $(active_sshd) >&2 || reject
		loaded=yes
	elif sshd_is_current && [ "$(daemon_start)" != "$(cat "$dir/assessed")" ]; then
		loaded=yes
	fi
	sshd_loads "$@" || loaded=
fi`

func isOfSSHD(path string) bool { return accessfile.ServiceOf(path) == accessfile.SSHD }

// noteUnloaded keeps those of the paths that only take effect once a service loads them.
func (h *Host) noteUnloaded(paths []string) {
	for _, path := range paths {
		if accessfile.ServiceOf(path) != "" && !slices.Contains(h.unloaded, path) {
			h.unloaded = append(h.unloaded, path)
		}
	}
}

// prepareLoad is called before each change in the watcher's account.
func (w *watcher) prepareLoad(ctx context.Context, c Change) error {
	_, hasProcess := w.scripts.(process)
	canLoad := hasProcess && w.isRoot() && overNetwork(c.Login.Connection)
	if w.loadsSSHD || !canLoad || !slices.ContainsFunc(c.Paths, isOfSSHD) {
		return nil
	}
	err := w.ask(ctx, w.script(assessSSHD))
	w.loadsSSHD = err == nil
	return err
}

// load puts the changed files of sshd into effect if it can. It returns an error if sshd rejects them.
func (h *Host) load(ctx context.Context) error {
	for _, w := range h.armed() {
		paths := slices.DeleteFunc(slices.Clone(h.unloaded), func(path string) bool { return !isOfSSHD(path) })
		if !w.loadsSSHD || len(paths) == 0 {
			continue
		}
		w.renewing.Wait()
		renew := extend(h.cfg.Within) + "\n"
		load := sh.Cmd("set", append([]string{"--"}, paths...)...) + "\n" + loadSSHD + "\n"
		err := w.askWithin(ctx, h.cfg.Within, w.script(renew+load+renew))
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
	what := Prune // also as a part of a whole run
	if h.cfg.Scope == Undo {
		what = Undo
	}
	if len(h.unloaded) > 0 {
		h.cfg.Warn(h.name, fmt.Sprintf("the new login to %s does not test the %s of these paths unless their service has been reloaded, so its next start may lock you out: %s",
			h.name, what, printable.Text(strings.Join(h.unloaded, ", "))))
	}
	h.unloaded = nil
}
