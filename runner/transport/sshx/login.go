package sshx

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/user"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/algorithms"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/hostkey"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/identity"
)

// login is what one hop is logged in to with, and how its key is checked. It
// serves for any number of attempts.
type login struct {
	user         string
	password     string
	sudoPassword bool // the work there may want a password, too
	keys         []*identity.Key
	skipped      []error    // of the named keys that cannot be read; as for ssh, other credentials may do
	ownKey       bool       // the inventory or the program names a key or an SSH CA
	keysOnly     bool       // the keys were named, or there is an SSH CA: nothing else is offered
	authority    *authority // nil if there is none
	operator     string     // who logs in, for the certificate
	bastion      bool       // other hosts are reached through it
	now          func() time.Time
	agentSocket  string // empty if there is no agent
	forwarded    string // socket of the agent that the host may use; empty if none
	hostKeys     *hostkey.Checker
	algorithms   algorithms.Set

	settings     *sshconfig.Settings
	certificates []*ssh.Certificate // from CertificateFile
	order        []string           // of authentication methods
	allowed      []string           // the methods that the host has last offered
}

// login reads a hop's keys and known hosts, and looks up its SSH CA.
func (d *Dialer) login(ctx context.Context, h hop) (*login, error) {
	c := h.host.Connection
	l := &login{
		user:         c.User,
		password:     string(c.Password),
		sudoPassword: c.Become.Enabled && c.Become.Password != "",
		now:          d.now,
		agentSocket:  d.agentSocket(c.Agent),
		settings:     h.settings,
		operator:     cmp.Or(d.Operator, operator()),
		bastion:      h.bastion,
	}
	var err error
	l.user, err = loginName(c)
	if err != nil {
		return nil, err
	}
	l.keys, err = d.givenKeys(ctx, h.host)
	if err != nil {
		return nil, err
	}
	l.ownKey = len(l.keys) > 0 || len(c.KeyFiles) > 0 || c.PrivateKey != "" || c.Authority != ""
	if err := d.readKeys(h, l); err != nil {
		return nil, err
	}
	l.certificates, _, err = identity.Certificates(h.settings, d.now())
	if err != nil {
		return nil, err
	}
	l.order, err = l.methodOrder()
	if err != nil {
		return nil, err
	}
	l.forwarded, err = d.forwardedAgent(h)
	if err != nil {
		return nil, err
	}
	l.authority, err = d.authority(c.Authority)
	if err != nil {
		return nil, err
	}
	l.hostKeys, err = d.hostKeys(ctx, h)
	if err != nil {
		return nil, err
	}
	l.algorithms, err = algorithms.New(c.Algorithms, l.hostKeys.Algorithms())
	if o := h.settings.Get("hostkeyalgorithms"); o.Given() && o.Value() == c.Algorithms.HostKeys {
		// A system-wide list must not make the host show a key other than the recorded one.
		l.algorithms.HostKeys = l.hostKeys.KnownFirst(l.algorithms.HostKeys)
	}
	return l, err
}

// readKeys adds the private keys for a connection: those that it names and those of
// IdentityFile, or the default ones. Each refused key counts against MaxAuthTries, so the
// default keys are not offered with a certificate.
func (d *Dialer) readKeys(h hop, l *login) error {
	c := h.host.Connection
	if c.PrivateKey != "" {
		k, err := identity.Parse(string(c.PrivateKey), string(c.Passphrase))
		if err != nil {
			return err
		}
		l.keys = append(l.keys, k)
	}
	named, skipped := d.keys.Named(c.KeyFiles)
	l.keys, l.skipped = append(l.keys, named...), skipped
	l.keysOnly = len(l.keys) > 0 || c.Authority != "" || c.IdentitiesOnly
	if !l.ownKey && !h.settings.Has("identityfile") {
		l.keys = d.keys.Default()
	}
	configured, _, err := d.keys.Configured(h.settings)
	l.keys = append(l.keys, slices.DeleteFunc(configured, func(k *identity.Key) bool { return slices.Contains(l.keys, k) })...)
	usesAgent := l.agentSocket != "" && !l.keysOnly
	hasOthers := len(l.keys) > 0 || c.Authority != "" || l.password != "" || usesAgent
	if len(skipped) > 0 && !hasOthers {
		return skipped[0]
	}
	return err
}

// forwardedAgent returns the socket of the agent that the host may use, or "".
func (d *Dialer) forwardedAgent(h hop) (string, error) {
	c := h.host.Connection
	if !c.ForwardAgent || h.bastion {
		return "", nil
	}
	if o := h.settings.Get("forwardagent"); !o.Given() || o.On() || o.Off() {
		return d.agentSocket(c.Agent), nil
	}
	agent, err := h.socket("forwardagent")
	return d.agentSocket(agent), err
}

// agentSocket returns the socket of a Connection.Agent, or "" if there is none.
func (d *Dialer) agentSocket(agent string) string {
	variable, named := strings.CutPrefix(agent, "$")
	switch {
	case strings.EqualFold(agent, "none"):
		return ""
	case named:
		return os.Getenv(variable)
	case agent != "" && agent != "SSH_AUTH_SOCK":
		return agent
	case d.AgentSocket != "":
		return d.AgentSocket
	}
	return os.Getenv("SSH_AUTH_SOCK")
}

// loginName is the user to log in as.
func loginName(c inventory.Connection) (string, error) {
	if c.User != "" {
		return c.User, nil
	}
	u, err := user.Current()
	if err != nil {
		return "", fmt.Errorf("determining the login user: %w", err)
	}
	return u.Username, nil
}

// handshake exchanges keys and logs in. When the context ends it closes the
// connection and returns.
func (c *contact) handshake(ctx context.Context, network net.Conn, address string) (*ssh.Client, error) {
	keyAgent := &identity.Agent{Socket: c.agentSocket}
	defer keyAgent.Close()
	abort := context.AfterFunc(ctx, func() {
		keyAgent.Close()
		_ = network.Close()
	})
	connection, channels, requests, err := ssh.NewClientConn(network, address, &ssh.ClientConfig{
		Config:            c.algorithms.Config,
		User:              c.user,
		AuthCallback:      c.nextMethod(keyAgent),
		BannerCallback:    c.banner,
		HostKeyCallback:   c.hostKeyCallback(ctx),
		HostKeyAlgorithms: c.algorithms.HostKeys,
	})
	if !abort() && err == nil {
		_ = connection.Close()
		err = context.Cause(ctx)
	}
	switch {
	case err != nil && c.withheld && ctx.Err() == nil:
		return nil, c.hostKey.Refusal()
	case err != nil:
		return nil, c.explain(err, c.now())
	}
	if !c.sudoPassword { // otherwise its shell shows whether it wants a password
		if err := c.hostKey.Record(ctx); err != nil {
			_ = connection.Close()
			return nil, err
		}
	}
	client := ssh.NewClient(connection, channels, requests)
	if c.forwards() {
		_ = agent.ForwardToRemote(client, c.forwarded) // without an agent there is nothing to forward, as for ssh
	}
	return client, nil
}
