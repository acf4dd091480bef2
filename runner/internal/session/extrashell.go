package session

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// ExtraShells returns a function that makes further sessions in the current account, which must have a
// shell. They share its login and its lock, and can work while it does. The caller closes them.
func (s *Session) ExtraShells() func() *Session {
	s.mu.Lock()
	defer s.mu.Unlock()
	host, conn, lock := s.host, s.conn, lockState{want: s.lock.want, id: s.lock.id}
	return func() *Session { return s.manager.extraShell(host, conn, lock) }
}

func (m *Manager) extraShell(host inventory.Host, conn transport.Conn, lock lockState) *Session {
	s := m.Session(host)
	s.lock, s.conn = lock, becoming(conn, host.Connection.Become)
	s.KeepUploads()
	return s
}

// KeepUploads is for a new session that works beside others of the same host. It does without
// SFTP, which would take their uploads for those of a killed run, and remove them.
func (s *Session) KeepUploads() { s.uploads.noSFTP = true }
