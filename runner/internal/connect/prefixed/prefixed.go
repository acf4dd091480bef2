// Package prefixed holds what hrun's own connections need of local.Prefix beyond its exported API.
package prefixed

import (
	"context"
	"strings"

	"github.com/hrun-dev/hrun/internal/program/oneoff"
	"github.com/hrun-dev/hrun/runner/transport"
)

// Options adapt a connection to the program of its prefix. The zero value changes nothing.
type Options struct {
	// Arguments returns what follows the prefix to run a command. The terminal may be nil.
	Arguments func(command []string, t *oneoff.Terminal) []string

	Env []string // NAME=VALUE, in addition to hrun's own

	// Ended replaces the result of a process, which may be the program's own failure.
	Ended func(error) error

	// Withheld, if set, is the error of a shell whose become method asks for the password.
	Withheld error
}

type key struct{}

// With returns a context that gives the options to the connection that is dialed with it.
func With(ctx context.Context, o Options) context.Context { return context.WithValue(ctx, key{}, o) }

// From returns the options of [With].
func From(ctx context.Context) Options {
	o, _ := ctx.Value(key{}).(Options)
	return o
}

// Conn is a connection of local.Prefix.
type Conn interface {
	transport.Conn
	Session(context.Context, oneoff.Session) (*transport.Shell, error)
}

// Line returns a command as one argument, for a program that hands it to a login shell. All
// families of shells agree on single quotes.
func Line(command []string) string {
	quoted := make([]string, len(command))
	for i, word := range command {
		quoted[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
	}
	return strings.Join(quoted, " ")
}
