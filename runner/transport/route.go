package transport

import (
	"context"
	"time"

	"github.com/hrun-dev/hrun/inventory"
)

// Route is what a dialer knows about reaching a host from sources other than the
// inventory, such as ssh_config(5).
type Route struct {
	Key     string        // changes if a new connection would differ from an earlier one
	Timeout time.Duration // time that connecting may take in addition to the run's timeout
}

// Router is a [Dialer] with such sources. A dialer that wraps another should implement it.
type Router interface {
	Route(context.Context, inventory.Host) Route
}

// RouteOf returns the dialer's route to h, or the zero Route if it is not a [Router].
func RouteOf(ctx context.Context, d Dialer, h inventory.Host) Route {
	if r, ok := d.(Router); ok {
		return r.Route(ctx, h)
	}
	return Route{}
}
