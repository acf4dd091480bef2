package interp

import (
	"cmp"
	"os"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/inventory"
)

// Each task may choose its own login:
//
//	- command: psql -c 'select 1'
//	  become_user: postgres
//
// It runs in a shell of that account, as in Ansible. Logins cost round trips, so the engine keeps the
// shells of the login user and of root open, with their locks. Any other user gets a new shell for each
// round trip, from within one of those. A probe is only sent in the shell that its task will run in.

// target is where, and as whom, a call runs.
type target struct {
	on    *inventory.Host      // the delegate; nil for the call's own host
	shell inventory.Connection // the open shell that its scripts are sent to
	login program.Login        // how they get from there to their user
	local bool                 // it is the control node
}

// login returns how the named host, the walker's own or a delegate, is reached in a scope. K evaluates
// keywords with the variables of the walker's host. Layers has those of the scope, for a delegate.
// In the result, a BecomeUser of "" means root.
func (w *walker) login(name string, sc *scope, k *keyword.Evaluator, layers vars.Scope) (vars.Login, error) {
	k = &keyword.Evaluator{View: k.View.WithoutLoginKeywords(), Err: k.Err}
	own := &sc.keywords
	there := k // evaluates with the variables of the named host
	if name != w.host {
		there = &keyword.Evaluator{View: w.run.vars.View(name, w.run.vars.State(name), layers).WithoutLoginKeywords()}
	}
	written := vars.LoginKeywords{
		Connection: k.Text(own.Connection), Port: int(k.Number(own.Port, 0)),
		BecomeUser: k.Text(own.BecomeUser), BecomeMethod: k.Text(own.BecomeMethod),
		BecomeExe: k.Text(own.BecomeExe), BecomeFlags: k.Text(own.BecomeFlags),
	}
	if k.Value(own.Become) != nil {
		written.Become = new(k.Bool(own.Become, false))
	}
	written.RemoteUser = there.Text(own.RemoteUser) // Ansible evaluates only this keyword for the delegate
	if err := cmp.Or(k.Err, there.Err); err != nil {
		return vars.Login{}, err
	}
	l, err := there.View.Login(written)
	w.run.reader.Log.NoteConnection(l.Host.Connection)
	// All names of the control node share a lock, unless one has a state directory of its own.
	if c := &l.Host.Connection; c.Kind == inventory.Local && c.State == "" {
		c.Scope = w.run.options.Localhost.Connection.Scope
	}
	if l.BecomeUser == "root" {
		l.BecomeUser = ""
	}
	return l, err
}

func isRoot(h inventory.Host) bool {
	return h.Connection.Kind == inventory.Local && os.Geteuid() == 0 || h.Connection.Kind != inventory.Local && userOf(h.Connection) == "root"
}

// shellOf returns the shell for a login, and how its scripts get to their user from there.
// Current is the shell that the host has.
func shellOf(l vars.Login, current inventory.Connection) (shell inventory.Host, login program.Login) {
	shell = l.Host
	b := l.Host.Connection.Become
	c := &shell.Connection
	c.Become = inventory.Become{}
	setsHome := b.Flags == "" && cmp.Or(b.Method, "sudo") == "sudo" // -H is among Ansible's default flags
	switch {
	case !l.Become || needsNoMethod(l):
		return shell, login
	case l.BecomeUser == "": // root has a shell of its own
		c.Become = b
		c.Become.User = ""
		login.RootHome = setsHome
		return shell, login
	case current.Become.User == "" && sameConnection(*c, withoutBecome(current)):
		// The login user's shell and root's will both do. Keep the current one, since a switch ends a lookahead.
		c.Become = current.Become
	}
	// The default user of a container is mostly root, and then it may have no sudo.
	mayBeRoot := isRoot(shell) || userOf(*c) == "" && connkind.Of(c.Kind).Container
	login.MayUseSu = mayBeRoot && b.Exe == "" && onlyDefaultFlags(b.Flags)
	b.User = l.BecomeUser
	if setsHome {
		b.Flags = "-H"
	}
	login.Become = b
	return shell, login
}

// onlyDefaultFlags reports whether become flags have nothing but -H, -S and -n, Ansible's defaults for sudo.
func onlyDefaultFlags(flags string) bool {
	return !slices.ContainsFunc(strings.Fields(flags), func(flag string) bool {
		return flag == "-" || strings.Trim(flag, "HSn") != "-"
	})
}

// needsNoMethod reports whether a task becomes the user that it logs in as, and so needs no become method.
func needsNoMethod(l vars.Login) bool {
	if l.Host.Connection.Become.Always {
		return false
	}
	if l.BecomeUser == "" {
		return isRoot(l.Host)
	}
	return l.Host.Connection.Kind != inventory.Local && l.BecomeUser == userOf(l.Host.Connection)
}

func withoutBecome(c inventory.Connection) inventory.Connection {
	c.Become = inventory.Become{}
	return c
}

func sameConnection(a, b inventory.Connection) bool { return reflect.DeepEqual(a, b) }

// firstShell returns the shell that a play starts with.
func firstShell(l vars.Login) inventory.Host {
	shell, _ := shellOf(l, inventory.Connection{})
	return shell
}

// before returns a walker for a host on which the play has yet to start, and its login.
func (p *Play) before(host string) (*walker, vars.Login, error) {
	w := &walker{Play: p, host: host, roles: roleSet{public: p.tree.Public}, state: p.run.vars.State(host)}
	sc := p.scope()
	_ = w.readVarsFiles(sc) // the play reports what is wrong with them
	l, err := w.login(host, sc, &keyword.Evaluator{View: w.variables(sc, nil)}, vars.Scope{})
	return w, l, err
}

// firstLogin returns how the play starts on a host, which is where the run takes its lock.
func (p *Play) firstLogin(name string) inventory.Host {
	_, l, err := p.before(name)
	if err != nil { // the play's first task reports it
		return p.run.vars.Host(name)
	}
	return firstShell(l)
}

// startShell notes the shell that the play starts with, and returns how scripts get from there to their user.
func (w *walker) startShell(sc *scope) program.Login {
	l, err := w.login(w.host, sc, &keyword.Evaluator{View: w.variables(sc, nil)}, vars.Scope{})
	if err != nil {
		return program.Login{}
	}
	shell, login := shellOf(l, inventory.Connection{})
	w.run.with(w.host, func(h *hostState) { h.shell = shell.Connection })
	return login
}

// connection returns the login of the host that the call runs on, which may be a delegate. It refuses
// a become method or user that hrun cannot use.
func (c *call) connection() (vars.Login, error) {
	k := &keyword.Evaluator{View: c.view}
	name := cmp.Or(k.Text(c.scope.keywords.DelegateTo), c.host)
	layers := vars.Scope{}
	if name != c.host {
		layers = c.delegateLayers(c.scope, c.locals)
	}
	l, err := c.login(name, c.scope, k, layers)
	l.Become = l.Become && !c.asLoginUser
	switch {
	case err != nil && connkind.Unsupported(string(l.Host.Connection.Kind)) != nil && l.Host.Supported() != nil:
		return l, nil // the engine reports the host as unreachable, which ignore_errors does not excuse
	case err != nil || !l.Become: // there is no become to validate
	case !slices.Contains([]string{"", "sudo", "su", "doas"}, l.BecomeMethod) && !needsNoMethod(l):
		err = unmet.Errorf("the become method %s is not supported; use sudo, su or doas", l.BecomeMethod)
	default:
		err = runas.Check(l.BecomeUser)
	}
	if err != nil {
		return l, invalidError{err}
	}
	return l, nil
}

// locateTarget returns the target of the call, and has the host connect accordingly.
func (c *call) locateTarget() (*target, error) {
	if c.target != nil {
		return c.target, nil
	}
	l, err := c.connection()
	if err != nil {
		return nil, err
	}
	if l.Host.Name != c.host {
		c.checkDelegateSettings(&l.Host)
	}
	to := &target{local: l.Host.Connection.Kind == inventory.Local}
	if c.driver == nil { // see [Play.first]
		_, to.login = shellOf(l, inventory.Connection{})
		return to, nil
	}
	var shell inventory.Host
	c.run.with(l.Host.Name, func(h *hostState) { shell, to.login = shellOf(l, h.shell) })
	to.shell = shell.Connection
	if l.Host.Name != c.host {
		to.on = &shell
	} else if err := c.others.useShell(c.walker, shell, to.login); err != nil {
		return nil, err
	}
	c.target = to
	return to, nil
}

// useLoginShell is for work on the control node, if that is the call's own host. It is never
// done as another user.
func (c *call) useLoginShell() error {
	l, err := c.login(c.host, c.scope, &keyword.Evaluator{View: c.view}, vars.Scope{})
	if err != nil || c.driver == nil {
		return err
	}
	l.Become = false
	c.target = nil
	return c.others.useShell(c.walker, firstShell(l), program.Login{})
}

// userOf returns whom a connection logs in as, or "" for its default.
func userOf(c inventory.Connection) string {
	if connkind.Of(c.Kind).IgnoresUser {
		return ""
	}
	return cmp.Or(c.Container.User, c.User)
}
