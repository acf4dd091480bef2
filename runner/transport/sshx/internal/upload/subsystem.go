package upload

import (
	"errors"
	"fmt"
	"io"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/runner/transport"
)

// subsystem is the channel of a session on which SFTP is to be spoken.
type subsystem struct {
	ssh.Channel
	wait  func() error // for the server to exit
	moved func()       // called whenever the host has sent or received data
}

func (s subsystem) Read(p []byte) (int, error) {
	n, err := s.Channel.Read(p)
	s.moved()
	return n, err
}

func (s subsystem) Write(p []byte) (int, error) {
	n, err := s.Channel.Write(p)
	s.moved()
	return n, err
}

// halfCloser closes only the input of a channel.
type halfCloser struct{ ssh.Channel }

func (h halfCloser) Close() error { return h.CloseWrite() }

// startSFTP starts SFTP. It returns [transport.ErrNoSFTP] if sshd refuses the subsystem
// (RFC 4254, section 6.5), if the server exits silently, as when it is not installed,
// or if the response is not SFTP. The last case occurs because sshd starts the server
// through the login shell, whose startup files may print. Other errors do not mean that
// the host lacks SFTP.
func startSFTP(on subsystem) (*sftp.Client, error) {
	go func() { _, _ = io.Copy(io.Discard, on.Stderr()) }()
	accepted, err := on.SendRequest("subsystem", true, ssh.Marshal(struct{ Name string }{"sftp"}))
	if err == nil && !accepted {
		err = transport.ErrNoSFTP
	}
	var files *sftp.Client
	if err == nil {
		files, err = sftp.NewClientPipe(on, halfCloser{on})
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			err = exitCause(on.wait(), err)
		} else if err != nil {
			err = fmt.Errorf("%w that works; check whether a start-up file of the login shell prints something: %w", transport.ErrNoSFTP, err)
		}
	}
	if err != nil {
		_ = on.Close() // it fails only if it is closed already
		return nil, err
	}
	return files, nil
}

// exitCause returns why a subsystem sent nothing: it ended, or the connection broke.
func exitCause(end, err error) error {
	var status *transport.ExitError
	if end == nil || errors.As(end, &status) {
		return fmt.Errorf("%w: the configured SFTP server exited: %w", transport.ErrNoSFTP, err)
	}
	return end
}
