package transport

import (
	"cmp"
	"context"
	"fmt"

	"github.com/hrun-dev/hrun/inventory"
)

// ByKind is a [Dialer] that hands each host to the dialer for its kind of connection.
type ByKind map[inventory.Kind]Dialer

// Dial connects to h. A host of a kind without a dialer is unreachable.
func (k ByKind) Dial(ctx context.Context, h inventory.Host) (Conn, error) {
	d := k.dialer(h)
	if d == nil {
		return nil, &UnreachableError{Host: h.Name, Hop: h.Name, Err: fmt.Errorf("there is no dialer for connections of kind %q", cmp.Or(h.Connection.Kind, "ssh"))}
	}
	return d.Dial(ctx, h)
}

// Route implements [Router].
func (k ByKind) Route(ctx context.Context, h inventory.Host) Route {
	return RouteOf(ctx, k.dialer(h), h)
}

func (k ByKind) dialer(h inventory.Host) Dialer {
	d := k[h.Connection.Kind]
	if d == nil && h.Connection.Kind == "ssh" { // inventory.SSH is the empty kind
		return k[inventory.SSH]
	}
	return d
}
