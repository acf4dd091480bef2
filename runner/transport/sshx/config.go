package sshx

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/inventory"
)

// Config selects the ssh_config(5) files that fill in what a connection leaves open. The
// zero value means ~/.ssh/config and /etc/ssh/ssh_config, unless the connection names a
// file.
//
// A Config reads each file and runs each Match command once; use a new one to see changes.
// It is safe for concurrent use, and must not be copied after first use.
type Config struct {
	File       string // is read instead of all others, as with ssh -F; "none" means no file
	NoDefaults bool   // do not read ~/.ssh/config and /etc/ssh/ssh_config
	NoTimeouts bool   // ignore ConnectTimeout, because the user has chosen a timeout

	resolver sshconfig.Resolver
}

func (d *Dialer) config() *Config {
	d.configuring.Do(func() { d.configured = cmp.Or(d.Config, &Config{NoDefaults: true}) })
	return d.configured
}

// configure returns the hop for a host, with its connection completed from the files.
func (c *Config) configure(ctx context.Context, host inventory.Host) (hop, error) {
	h := hop{host: host}
	given := host.Connection
	q := sshconfig.Query{Host: cmp.Or(given.Alias, h.name()), File: cmp.Or(c.File, given.SSHConfig), Exists: resolves}
	if q.File == "" && c.NoDefaults {
		q.File = sshconfig.None
	}
	var err error
	q.Options, err = commandLine(given)
	if err != nil {
		return h, err
	}
	h.settings, err = c.resolver.Resolve(ctx, q)
	if err != nil {
		return h, err
	}
	if !c.NoTimeouts {
		h.timeout = h.settings.Get("connecttimeout").Duration()
	}
	h.fillLogin()
	if err := h.fillHostKeys(); err != nil {
		return h, err
	}
	h.proxyCommand, err = h.settings.ProxyCommand()
	if err != nil {
		return h, err
	}
	if given.Agent == "" {
		h.host.Connection.Agent, err = h.socket("identityagent")
	}
	return h, err
}

// commandLine returns the parts of a connection that Match lines and tokens depend on,
// followed by its other options.
func commandLine(c inventory.Connection) ([]sshconfig.Option, error) {
	var all []sshconfig.Option
	add := func(key, value string) {
		if value != "" {
			all = append(all, sshconfig.Option{Name: key, Key: key, Args: []string{value}})
		}
	}
	add("user", c.User)
	add("hostkeyalias", c.HostKeyAlias)
	add("proxyjump", strings.Join(c.Via, ","))
	if c.Port != 0 {
		add("port", strconv.Itoa(c.Port))
	}
	if c.Alias != "" {
		add("hostname", c.Address)
	}
	for _, given := range c.SSHOptions {
		o, err := sshconfig.NewOption(given.Name, given.Value, cmp.Or(given.Source, "Connection.SSHOptions"))
		if err != nil {
			return nil, err
		}
		all = append(all, o)
	}
	return all, nil
}

func (h *hop) fillLogin() {
	c, s := &h.host.Connection, h.settings
	if s.Has("hostname") || s.Has("canonicalizehostname") {
		c.Address = s.HostName()
	}
	if s.Has("port") {
		c.Port = s.Port()
	}
	if s.Has("user") {
		c.User = s.User()
	}
	c.IdentitiesOnly = c.IdentitiesOnly || s.Get("identitiesonly").On()
	c.ForwardAgent = c.ForwardAgent || s.Has("forwardagent") && !s.Get("forwardagent").Off()
	a := &c.Algorithms
	a.Ciphers = cmp.Or(a.Ciphers, s.Get("ciphers").Value())
	a.MACs = cmp.Or(a.MACs, s.Get("macs").Value())
	a.KeyExchanges = cmp.Or(a.KeyExchanges, s.Get("kexalgorithms").Value())
	a.HostKeys = cmp.Or(a.HostKeys, s.Get("hostkeyalgorithms").Value())
	a.PublicKeys = cmp.Or(a.PublicKeys, s.Get("pubkeyacceptedalgorithms").Value())
}

func (h *hop) fillHostKeys() (err error) {
	c, s := &h.host.Connection, h.settings
	c.HostKeyAlias = s.Get("hostkeyalias").Value()
	c.KnownHosts, err = h.knownHosts("userknownhostsfile", c.KnownHosts)
	if err != nil {
		return err
	}
	c.GlobalKnownHosts, err = h.knownHosts("globalknownhostsfile", c.GlobalKnownHosts)
	if err != nil {
		return err
	}
	switch policy := s.Get("stricthostkeychecking"); {
	case c.HostKeys != inventory.AcceptNew || c.TrustNew: // the inventory has chosen
	case s.Get("nohostauthenticationforlocalhost").On() && s.Direct() && c.HostKeyAlias == "" && isLoopback(h.name()):
		c.HostKeys = inventory.Off
	case policy.Is("yes", "true", "ask"): // hrun never prompts for host keys
		c.HostKeys = inventory.Strict
	case policy.Given():
		c.TrustNew, h.lenient = true, !policy.Is("accept-new")
	}
	return nil
}

func (h hop) knownHosts(key string, given []string) ([]string, error) {
	switch {
	case len(given) > 0:
		return given, nil
	case h.settings.Get(key).Is("none"):
		return []string{os.DevNull}, nil
	}
	return h.settings.Paths(key)
}

// socket returns an option that names an agent, in the form of Connection.Agent.
func (h hop) socket(key string) (string, error) {
	paths, err := h.settings.Paths(key)
	if len(paths) == 0 {
		return h.settings.Get(key).Value(), err
	}
	return paths[0], nil
}

// withOrigins adds to a hint where the destination and the user come from, since the
// inventory does not show that.
func (h hop) withOrigins(hint string) string {
	var origins []string
	if h.jump != "" {
		origins = append(origins, "ProxyJump ("+h.jump+")")
	}
	for _, o := range h.settings.Options {
		switch o.Key {
		case "hostname", "port", "user", "proxyjump", "proxycommand", "identityfile", "identitiesonly", "identityagent",
			"hostkeyalias", "preferredauthentications", "pubkeyauthentication", "passwordauthentication":
			if o.Source != "" {
				origins = append(origins, fmt.Sprintf("%s (%s)", o.Name, o.Source))
			}
		}
	}
	if origins == nil {
		return hint
	}
	return strings.TrimPrefix(hint+"; SSH options in effect: "+strings.Join(origins, ", "), "; ")
}
