package systemssh

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/prefixed"
)

// route has the bastions of the inventory, outermost first, and then the host.
type route []hop

// hop is how ssh is called for one machine.
type hop struct {
	host        inventory.Host
	program     string
	args        []string
	destination string
	settings    settings
}

// settings are the options that "ssh -G" prints. A wrapper may print none.
type settings map[string]string

func (s settings) number(key string) int {
	n, _ := strconv.Atoi(s[key]) // "none" counts as 0
	return n
}

// persists reports whether ssh would leave a master connection behind.
func (s settings) persists() bool { return s["controlmaster"] == "auto" && s["controlpersist"] != "no" }

// chain returns the hosts of a route.
func (d *Dialer) chain(h inventory.Host) (hosts []inventory.Host) {
	for _, name := range h.Connection.Via {
		bastion, ok := d.Bastion(name)
		if !ok {
			bastion, _ = inventory.ParseBastion(name) // an empty name is refused later
		}
		bastion.Connection.Become = inventory.Become{}
		hosts = append(hosts, bastion)
	}
	return append(hosts, h)
}

// programOf returns the program of the innermost host that names one.
func programOf(hosts []inventory.Host) (program string) {
	for _, h := range hosts {
		program = cmp.Or(h.Connection.SSHProgram, program)
	}
	return program
}

func (d *Dialer) route(ctx context.Context, target inventory.Host) (r route, _ error) {
	hosts := d.chain(target)
	for _, h := range hosts {
		h, err := h.WithPasswords()
		if err != nil {
			return nil, err
		}
		c := &h.Connection
		c.SSHConfig = cmp.Or(d.Config, c.SSHConfig, target.Connection.SSHConfig)
		next := hop{host: h, program: cmp.Or(c.SSHProgram, programOf(hosts)), destination: cmp.Or(c.Alias, c.Address, h.Name)}
		if err := checkNames(next.destination, *c); err != nil {
			return nil, err
		}
		if _, err := exec.LookPath(next.program); err != nil {
			return nil, unmet.Errorf("cannot run %s on the control node: %w", next.program, fs.ErrNotExist)
		}
		if len(r) > 0 {
			next.args = options("ProxyCommand=" + r.proxyCommand())
		}
		next.args = append(next.args, arguments(*c)...)
		next.settings = d.settingsOf(ctx, next)
		r = append(r, next)
	}
	return r, context.Cause(ctx)
}

func (r route) target() hop { return r[len(r)-1] }

// key differs for routes that may lead to different accounts.
func (r route) key() string {
	return fmt.Sprintf("%q %q %v", r.target().command(), r.target().destination, r.target().settings)
}

// proxyCommand returns the command that connects through the route. Unlike ProxyJump, it gives each
// bastion its own keys and options.
func (r route) proxyCommand() string {
	bastion := r.target()
	var first []string
	if len(r) > 1 { // see [hop.hasMaster]
		first = options("ControlPath=none")
	} else if !bastion.settings.persists() { // other hosts must not depend on this process
		first = options("ControlMaster=no")
	}
	return literal(prefixed.Line(bastion.command(first...))) + " -W '[%h]:%p' " + literal(prefixed.Line([]string{bastion.destination}))
}

// command returns the program and its options. The first value of an option wins.
func (h hop) command(first ...string) []string {
	words := slices.Concat([]string{h.program}, first, options("BatchMode=no", "RemoteCommand=none", "ForwardX11=no"))
	if h.settings["serveraliveinterval"] == "0" {
		words = append(words, options("ServerAliveInterval=15")...)
	}
	return append(words, h.args...)
}

// server identifies the sshd that sees the login first.
func (h hop) server() string {
	s := h.settings
	if program, _, _ := strings.Cut(s["proxycommand"], " "); isPlain(program) {
		return s["proxycommand"]
	}
	return cmp.Or(s["proxyjump"], cmp.Or(s["hostname"], h.destination)+" "+s["port"])
}

// query runs ssh for something other than a login.
func (h hop) query(ctx context.Context, flags ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, h.program, slices.Concat(flags, h.args, []string{h.destination, "true"})...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.WaitDelay = time.Second
	return cmd.Output()
}

func (d *Dialer) settingsOf(ctx context.Context, h hop) settings {
	key := fmt.Sprintf("%q %q %q", h.program, h.args, h.destination)
	if known, ok := d.settings.Load(key); ok {
		return known.(settings)
	}
	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()
	out, _ := h.query(ctx, "-G") // the login reports what is wrong
	s := settings{}
	for line := range strings.Lines(string(out)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		s[name] = value
	}
	if ctx.Err() == nil {
		d.settings.Store(key, s)
	}
	return s
}

// hasMaster reports whether the user has a master connection to the host, or has configured one that persists.
// Behind a bastion none is used: its path would be that of the same address behind any other.
func (h hop) hasMaster(ctx context.Context) bool {
	if h.settings["controlpath"] == "" || len(h.host.Connection.Via) > 0 {
		return false
	}
	if h.settings.persists() {
		return true
	}
	_, err := h.query(ctx, "-O", "check")
	return err == nil
}

// confirmsKeys reports whether ssh_config asks for the confirmation of new host keys. "ssh -G" cannot
// tell that from the default.
func (d *Dialer) confirmsKeys(ctx context.Context, h hop) bool {
	exists := func(context.Context, string) bool { return true }
	s, err := d.resolver.Resolve(ctx, sshconfig.Query{Host: h.destination, File: h.host.Connection.SSHConfig, Exists: exists})
	return err != nil || s.Get("stricthostkeychecking").Is("ask")
}
