// Package oneoff holds what "hrun exec" and "hrun ssh" need from the runner and its
// transports beyond their exported API.
package oneoff

import "errors"

// ErrCut is the error of a raw command whose output is incomplete.
var ErrCut = errors.New("the output exceeds 16 MiB, so none of it is printed")

// Session describes a program to start on a connection of a built-in transport. Those have
// the method
//
//	Session(context.Context, Session) (*transport.Shell, error)
//
// whose context bounds the start only. Without a terminal, the result is a shell like that
// of Conn.Shell.
type Session struct {
	Become   bool      // run as the host's become user instead of the login user
	Terminal *Terminal // may be nil
}

// Terminal describes a pseudo-terminal. Both outputs of its program arrive as standard output.
type Terminal struct {
	Script  string // for sh; empty means the user's login shell
	Type    string // the value of TERM
	Size    Size
	Resized <-chan Size // is read until it is closed
}

// Size is the size of a terminal, in characters.
type Size struct{ Columns, Rows int }
