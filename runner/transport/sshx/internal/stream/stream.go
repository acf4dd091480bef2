// Package stream opens the byte stream that an SSH connection runs over: TCP, a
// ProxyCommand, or a tunnel through a bastion.
package stream

import (
	"context"
	"errors"
	"io"
	"net"
	"syscall"
)

// DialFunc opens a connection to one hop.
type DialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// Dropped reports whether the other side hung up.
func Dropped(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}
