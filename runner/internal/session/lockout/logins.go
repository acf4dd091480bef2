package lockout

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// Use notes how the run connects to the host from now on. If it changes the port or the user on purpose,
// the new login can then stand in for the old one.
func (h *Host) Use(in inventory.Host) {
	h.addLogin(in, func(other inventory.Connection) bool { return reflect.DeepEqual(other, in.Connection) })
}

func (h *Host) addLogin(in inventory.Host, replaces func(inventory.Connection) bool) {
	h.loginsMu.Lock()
	defer h.loginsMu.Unlock()
	others := slices.DeleteFunc(slices.Clone(h.logins), func(other inventory.Host) bool { return replaces(other.Connection) })
	h.logins = append([]inventory.Host{in}, others...)
}

func (h *Host) knownLogins() []inventory.Host {
	h.loginsMu.Lock()
	defer h.loginsMu.Unlock()
	return h.logins
}

// loginsLike returns the known logins that may lead to the same user as c.
func (h *Host) loginsLike(c inventory.Connection) []inventory.Host {
	return slices.DeleteFunc(slices.Clone(h.knownLogins()), func(in inventory.Host) bool {
		other := in.Connection
		known := session.SameLogin(c, other) || userOf(c) != "" && userOf(other) != ""
		return known && userOf(c) != userOf(other)
	})
}

// userOf returns the user that scripts run as, or "" if the inventory does not say.
func userOf(c inventory.Connection) string {
	if c.Become.Enabled {
		return cmp.Or(c.Become.User, "root")
	}
	return cmp.Or(c.Container.User, c.User)
}

// overNetwork reports whether the host's firewall and sshd can keep hrun out.
func overNetwork(c inventory.Connection) bool {
	return c.Kind != inventory.Local && !connkind.Of(c.Kind).Container
}

// maxFormer limits the logins that a host's record can make hrun try.
const maxFormer = 4

// formerLogins returns the other ways in which an undone run has reached the account of in, whose own
// login is now.
func formerLogins(in inventory.Host, now hostrecord.Login, recorded []hostrecord.Login) (all []inventory.Host) {
	in.Connection.User = now.User
	in.Connection.Port = now.Port
	add := func(next inventory.Host) {
		same := func(other inventory.Host) bool { return reflect.DeepEqual(other.Connection, next.Connection) }
		if !same(in) && !slices.ContainsFunc(all, same) && len(all) < maxFormer {
			all = append(all, next)
		}
	}
	for _, login := range recorded {
		next := in
		c := &next.Connection
		c.User = login.User
		c.Port = login.Port
		if userOf(in.Connection) == "root" && c.User != in.Connection.User {
			c.Become.Enabled = c.User != "root"
		}
		add(next)
		if keys := absolute(login.KeyFiles); !slices.Equal(keys, absolute(c.KeyFiles)) && areOwnKeys(keys, absolute(c.KeyFiles)) {
			c.KeyFiles = keys
			add(next)
		}
	}
	return all
}

// addRestoredPorts stands in for the logins that an older log lacks: it adds the ports that the undo has given
// to sshd. They mean nothing if hrun connects to a port that is forwarded there.
func (w *watcher) addRestoredPorts(ctx context.Context) {
	in := *w.way.Load()
	now := w.cfg.Sessions.LoginOf(ctx, in)
	if !slices.Contains(w.portsBefore, now.Port) {
		return
	}
	var restored []hostrecord.Login
	for _, port := range w.last.Load().ports {
		restored = append(restored, w.likelyAt(now, port)...)
	}
	w.former = formerLogins(in, now, restored)
}

// likelyAt completes the likely logins. Only root's account can be reached through another user.
func (w *watcher) likelyAt(now hostrecord.Login, port int) (all []hostrecord.Login) {
	for _, login := range w.likely {
		login.User = cmp.Or(login.User, now.User)
		login.Port = port
		if login.KeyFiles == nil {
			login.KeyFiles = now.KeyFiles
		}
		if w.isRoot() || login.User == now.User {
			all = append(all, login)
		}
	}
	return all
}

// absolute returns clean names, so that two ways to write one directory compare equal.
func absolute(files []string) (all []string) {
	home, _ := os.UserHomeDir()
	for _, file := range files {
		if rest, inHome := strings.CutPrefix(file, "~/"); inHome {
			file = filepath.Join(home, rest)
		}
		if name, err := filepath.Abs(file); err == nil {
			all = append(all, name)
		}
	}
	return all
}

// areOwnKeys reports whether all files are in ~/.ssh or beside a key in use. Their names come from the host,
// which must not choose other files for hrun to read.
func areOwnKeys(files, inUse []string) bool {
	dirs := keyDirs(inUse)
	return !slices.ContainsFunc(files, func(file string) bool {
		return !slices.Contains(dirs, filepath.Dir(file))
	})
}

// logIn returns a login that shares the connection of one of the others if it can, since a host may limit
// new connections.
func logIn(ctx context.Context, sessions *session.Manager, in inventory.Host, others []*session.Login) (*session.Login, error) {
	for _, other := range others {
		login, err := other.Share(ctx, in)
		if err == nil || session.Refused(err) {
			return login, err
		}
	}
	return sessions.LogIn(ctx, in)
}

// openLogins returns the logins that the watchers have now.
func openLogins(watchers []*watcher) (all []*session.Login) {
	for _, w := range watchers {
		if login := w.openLogin(); login != nil {
			all = append(all, login)
		}
	}
	return all
}

// tryLogins renews the lease of each of the watchers over a new login.
func (h *Host) tryLogins(ctx context.Context, watchers []*watcher) error {
	defer h.countLogin()
	rootFirst := slices.SortedStableFunc(slices.Values(watchers), func(a, b *watcher) int { return cmp.Compare(a.user, b.user) })
	var reached []*watcher
	for _, w := range rootFirst {
		if len(reached) > 0 && reached[0].standsInFor(w, h.knownLogins()[0].Connection) {
			err := w.ask(ctx, w.scripts.renew(h.cfg.Within))
			if err != nil {
				return err
			}
			continue
		}
		err := w.askNew(ctx, w.scripts.renew(h.cfg.Within), openLogins(reached)...)
		if err != nil {
			return err
		}
		reached = append(reached, w)
	}
	return nil
}

// standsInFor reports whether the new login to this watcher makes one to another unnecessary. A run or an undo
// may replace the login user, whose watcher no new login can then reach. It is enough that its successor can
// become root.
func (w *watcher) standsInFor(other *watcher, latest inventory.Connection) bool {
	if !w.isRoot() || hasLogin(slices.Concat(other.logins(), other.former), w.way.Load().Connection) {
		return false
	}
	return w.usesFormer() || hasLogin(w.logins(), latest) && !hasLogin(other.logins(), latest)
}

// usesFormer reports whether its latest login is one of the undone run.
func (w *watcher) usesFormer() bool { return hasLogin(w.former, w.way.Load().Connection) }

func hasLogin(all []inventory.Host, c inventory.Connection) bool {
	return slices.ContainsFunc(all, func(in inventory.Host) bool { return session.SameLogin(in.Connection, c) })
}

// limitsLogins reports whether the host's firewall has been seen to limit the rate of connections.
func (h *Host) limitsLogins() bool {
	return slices.ContainsFunc(h.watchers, func(w *watcher) bool { return w.limited.Load() })
}

// countLogin keeps the run from failing because a watcher has used the last connection that the host allows.
func (h *Host) countLogin() {
	if h.limitsLogins() {
		h.cfg.Sessions.ExpectLimit(h.name)
	}
}
