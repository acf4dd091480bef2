package sshx

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/user"
	"strings"
	"time"

	"golang.org/x/crypto/ssh"
	sshagent "golang.org/x/crypto/ssh/agent"

	"github.com/hrun-dev/hrun/inventory"
)

// login is what one hop is logged in to with, and how its key is checked. It
// serves for any number of attempts.
type login struct {
	user        string
	password    string
	sudoes      bool // the work there may want a password, too
	keys        []*key
	keysOnly    bool       // the keys were named, or there is an SSH CA: nothing else is offered
	authority   *authority // nil if there is none
	operator    string     // who logs in, for the certificate
	bastion     bool       // other hosts are reached through it
	now         func() time.Time
	agentSocket string // empty if there is no agent
	forwards    bool   // the host may use the agent
	hostKeys    *hostKeys
	algorithms  algorithms
}

// login reads a hop's keys and known hosts, and looks up its SSH CA.
func (d *Dialer) login(ctx context.Context, h hop) (*login, error) {
	c := h.host.Connection
	l := &login{
		user:        c.User,
		password:    string(c.Password),
		sudoes:      c.Become.Enabled && c.Become.Password != "",
		keysOnly:    len(c.KeyFiles) > 0 || c.PrivateKey != "" || c.Authority != "" || c.IdentitiesOnly,
		now:         d.now,
		agentSocket: d.agentSocket(c),
		forwards:    c.ForwardAgent,
		operator:    cmp.Or(d.Operator, operator()),
		bastion:     h.bastion,
	}
	var err error
	if l.user, err = loginName(c); err != nil {
		return nil, err
	}
	if l.keys, err = d.givenKeys(ctx, h.host); err != nil {
		return nil, err
	}
	l.keysOnly = l.keysOnly || len(l.keys) > 0
	if l.keys, err = d.readKeys(c, l.keys); err != nil {
		return nil, err
	}
	if l.authority, err = d.authority(c.Authority); err != nil {
		return nil, err
	}
	if l.hostKeys, err = d.hostKeys(ctx, h); err != nil {
		return nil, err
	}
	l.algorithms, err = newAlgorithms(c.Algorithms, l.hostKeys.algorithms)
	return l, err
}

// readKeys appends the private keys for a connection: those that it names, or
// the default ones. Each key that is refused counts against MaxAuthTries, so
// that those which everyone has must not stand beside a certificate.
func (d *Dialer) readKeys(c inventory.Connection, keys []*key) ([]*key, error) {
	if c.PrivateKey != "" {
		k, err := parseKey(string(c.PrivateKey), string(c.Passphrase))
		if err != nil {
			return nil, err
		}
		keys = append(keys, k)
	}
	if len(c.KeyFiles) == 0 && (c.Authority != "" || len(keys) > 0) {
		return keys, nil
	}
	files, err := d.keys.readAll(c.KeyFiles)
	return append(keys, files...), err
}

// agentSocket returns the socket of the agent, or nothing if there is none.
func (d *Dialer) agentSocket(c inventory.Connection) string {
	variable, named := strings.CutPrefix(c.Agent, "$")
	switch {
	case strings.EqualFold(c.Agent, "none"):
		return ""
	case named:
		return os.Getenv(variable)
	case c.Agent != "" && c.Agent != "SSH_AUTH_SOCK":
		return c.Agent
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
	agent := &agentConn{socket: c.agentSocket}
	defer agent.close()
	abort := context.AfterFunc(ctx, func() {
		agent.close()
		_ = network.Close()
	})
	connection, channels, requests, err := ssh.NewClientConn(network, address, &ssh.ClientConfig{
		Config:            c.algorithms.config,
		User:              c.user,
		Auth:              c.methods(agent),
		HostKeyCallback:   c.hostKeyCallback(ctx),
		HostKeyAlgorithms: c.algorithms.hostKeys,
	})
	if !abort() && err == nil {
		_ = connection.Close()
		err = context.Cause(ctx)
	}
	switch {
	case err != nil && c.withheld && ctx.Err() == nil:
		return nil, c.refusal()
	case err != nil:
		return nil, c.explain(err, c.now())
	}
	if !c.sudoes { // otherwise its shell shows whether it wants a password
		if err := c.record(ctx); err != nil {
			_ = connection.Close()
			return nil, err
		}
	}
	client := ssh.NewClient(connection, channels, requests)
	if c.forwards && c.agentSocket != "" {
		_ = sshagent.ForwardToRemote(client, c.agentSocket) // without an agent there is nothing to forward, as for ssh
	}
	return client, nil
}
