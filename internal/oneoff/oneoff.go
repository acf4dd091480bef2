// Package oneoff holds what "hrun exec" and "hrun ssh" need from the runner and its
// transports beyond their exported API.
package oneoff

import (
	"context"
	"errors"
)

// ErrCut is the error of a raw command whose output is incomplete.
var ErrCut = errors.New("the output exceeds 16 MiB, so none of it is printed")

// Options adjust the runs of a context. The zero value changes nothing.
type Options struct {
	// MaskStore masks the store's secrets in a play as they are masked for a command, even
	// those that the play does not read.
	MaskStore bool

	// Raw leaves a command's standard output unmasked, and makes it an error if it is cut.
	Raw bool

	// AdHoc says that the play is one module from the command line. A setting that hrun lacks
	// only warns then.
	AdHoc bool
}

type key struct{}

// With returns a context that carries the options.
func With(ctx context.Context, o Options) context.Context { return context.WithValue(ctx, key{}, o) }

// From returns the options of the context.
func From(ctx context.Context) Options {
	o, _ := ctx.Value(key{}).(Options)
	return o
}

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
