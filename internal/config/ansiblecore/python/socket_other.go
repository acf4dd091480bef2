//go:build !unix

package python

import (
	"errors"
	"net"
	"os"
	"syscall"
)

func socketPair() (*net.UnixConn, *os.File, error) {
	return nil, nil, errors.New("ansible-core does not run on this system")
}

func rights(_, _ *os.File) []byte { return nil }

func ownSession() *syscall.SysProcAttr { return nil }
