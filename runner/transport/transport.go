// Package transport opens shells on hosts. It defines what the runner needs of
// a connection; the packages below it provide it over SSH, on this machine,
// and in memory. All of them pass the suite in transporttest.
package transport

import (
	"context"
	"io"

	"github.com/hrun-dev/hrun/inventory"
)

// Dialer connects to hosts. It must be safe for concurrent use, and may share
// one connection to a bastion among all hosts behind it.
type Dialer interface {
	// Dial connects and logs in. The context covers dialing, all handshakes and all
	// tunnels. The error is an [*UnreachableError].
	Dial(ctx context.Context, h inventory.Host) (Conn, error)
}

// Conn is a connection to one host. Its methods are safe for concurrent use.
type Conn interface {
	// Shell starts "sh" reading its program from standard input, as the user
	// that the host's Become names. It may return before the host has
	// confirmed anything: a shell that could not start shows as an end of
	// Stdout, and Wait then says why. The context bounds the start only.
	Shell(ctx context.Context) (*Shell, error)

	// Upload stores body in a new file that only the login user can read, and returns
	// its absolute path. The caller must remove the file, and must hold the host's lock,
	// because Upload may remove files left by earlier connections (see [Uploads]). It
	// returns [ErrNoSFTP] if files can only be sent through a shell.
	Upload(ctx context.Context, body io.Reader) (path string, err error)

	// Close ends the connection and every shell on it. A shared bastion stays
	// up as long as another connection needs it.
	Close() error
}

// Shell is one POSIX shell. The caller must read both outputs to the end, or the
// shell stalls.
type Shell struct {
	Stdin          io.WriteCloser
	Stdout, Stderr io.Reader

	// Wait returns when the shell has exited: nil for status 0, an [*ExitError] for any
	// other status, a [*BecomeError] if sudo failed, or another error if the connection
	// broke. A program that the shell started may keep the outputs open for longer.
	//
	// Wait consumes no output, and may be called repeatedly and concurrently. It
	// reliably returns a BecomeError only if it is called after both outputs have ended.
	Wait func() error

	// Close abandons the shell. Programs that it started may go on.
	Close func() error
}
