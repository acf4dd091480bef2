package stream

import (
	"context"
	"errors"
	"net"
	"os"
	"syscall"
)

// DialFdpass runs a ProxyCommand that passes back a connected socket (ProxyUseFdpass).
func DialFdpass(ctx context.Context, command string) (net.Conn, error) {
	syscall.ForkLock.RLock() // macOS has no SOCK_CLOEXEC
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err == nil {
		syscall.CloseOnExec(pair[0])
		syscall.CloseOnExec(pair[1])
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, err
	}
	theirs := os.NewFile(uintptr(pair[1]), "proxy")
	ours, err := socketFile(pair[0])
	if err != nil {
		return nil, errors.Join(err, theirs.Close())
	}
	defer ours.Close()
	p, err := startProxy(command, theirs, theirs)
	_ = theirs.Close()
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { _ = ours.Close() })()
	conn, err := receiveSocket(ours.(*net.UnixConn))
	grace := proxyLinger
	if Dropped(err) {
		grace = proxyGrace
	}
	outcome := p.stop(grace)
	if err != nil {
		return nil, WithOutcome(err, outcome)
	}
	return conn, nil
}

func receiveSocket(from *net.UnixConn) (net.Conn, error) {
	control := make([]byte, syscall.CmsgSpace(4))
	_, n, _, _, err := from.ReadMsgUnix(make([]byte, 1), control)
	if err != nil {
		return nil, err
	}
	if messages, _ := syscall.ParseSocketControlMessage(control[:n]); len(messages) > 0 {
		if fds, _ := syscall.ParseUnixRights(&messages[0]); len(fds) > 0 {
			return socketFile(fds[0])
		}
	}
	return nil, errors.New("ProxyUseFdpass is set, but the command passed no socket")
}

// socketFile takes over a descriptor.
func socketFile(fd int) (net.Conn, error) {
	f := os.NewFile(uintptr(fd), "proxy")
	defer f.Close()
	return net.FileConn(f)
}
