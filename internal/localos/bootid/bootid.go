// Package bootid identifies the control node since its last start.
package bootid

// ID returns an identifier that is unique to this machine and changes when it restarts. It
// is empty if the system does not tell.
func ID() string { return id() }
