package sshca

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"
)

// agentTimeout leaves a person time to confirm a signature or to touch a token.
const agentTimeout = 30 * time.Second

// agentSigner signs with a key in the ssh-agent at $SSH_AUTH_SOCK. It connects
// for each signature, so there is nothing to close, and a run that needs only the
// public key needs no agent.
type agentSigner struct{ key ssh.PublicKey }

var _ ssh.AlgorithmSigner = agentSigner{}

func (s agentSigner) PublicKey() ssh.PublicKey { return s.key }

func (s agentSigner) Sign(rand io.Reader, data []byte) (*ssh.Signature, error) {
	return s.SignWithAlgorithm(rand, data, "")
}

func (s agentSigner) SignWithAlgorithm(_ io.Reader, data []byte, algorithm string) (*ssh.Signature, error) {
	signature, err := s.request(data, algorithm)
	if err != nil {
		// Not wrapped: to callers, fs.ErrNotExist means that the secret is missing.
		return nil, fmt.Errorf("sign with the key %s in ssh-agent: %v", ssh.FingerprintSHA256(s.key), err)
	}
	return signature, nil
}

func (s agentSigner) request(data []byte, algorithm string) (*ssh.Signature, error) {
	socket := os.Getenv("SSH_AUTH_SOCK")
	if socket == "" {
		return nil, errors.New("SSH_AUTH_SOCK is not set, and the secret holds only the public key")
	}
	conn, err := net.Dial("unix", socket)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(agentTimeout)); err != nil {
		return nil, err
	}
	var flags agent.SignatureFlags
	switch algorithm {
	case ssh.KeyAlgoRSASHA256:
		flags = agent.SignatureFlagRsaSha256
	case ssh.KeyAlgoRSASHA512:
		flags = agent.SignatureFlagRsaSha512
	}
	signature, err := agent.NewClient(conn).SignWithFlags(s.key, data, flags)
	if err != nil {
		return nil, fmt.Errorf("%w; check that ssh-add -l lists the key, and confirm its use if asked", err)
	}
	return signature, nil
}
