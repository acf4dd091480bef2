package sshca

import "github.com/hrun-dev/hrun/tasks/sh"

// Authority is another name for [CA].
//
// Deprecated: Use [CA].
type Authority = CA

// NewAuthority is another name for [NewCA].
//
// Deprecated: Use [NewCA].
func NewAuthority(secret sh.Secret) (CA, error) { return NewCA(secret) }
