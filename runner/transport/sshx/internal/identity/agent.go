package identity

import (
	"fmt"
	"net"
	"sync"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"
)

// Agent is the agent during one handshake. It is only asked when the host
// wants a key; closing it ends a question that the agent does not answer.
type Agent struct {
	Socket string // empty means that there is none

	mu     sync.Mutex
	conn   net.Conn
	closed bool
}

// Signers returns the agent's keys, none if there is no agent.
func (a *Agent) Signers() ([]ssh.Signer, error) {
	if a.Socket == "" {
		return nil, nil
	}
	conn, err := net.Dial("unix", a.Socket)
	if err != nil {
		return nil, fmt.Errorf("agent: %w", err)
	}
	a.mu.Lock()
	if a.closed {
		a.mu.Unlock()
		_ = conn.Close()
		return nil, fmt.Errorf("agent: %w", net.ErrClosed)
	}
	a.conn = conn
	a.mu.Unlock()
	signers, err := agent.NewClient(conn).Signers()
	if err != nil {
		return nil, fmt.Errorf("agent: %w", err)
	}
	return signers, nil
}

// Close disconnects from the agent. It may be called more than once.
func (a *Agent) Close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.closed = true
	if a.conn != nil {
		_ = a.conn.Close()
	}
}
