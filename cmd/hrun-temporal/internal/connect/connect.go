// Package connect opens connections to a Temporal server.
package connect

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/contrib/envconfig"
	"go.temporal.io/sdk/log"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/seal"
)

// Conn is what a client or a worker needs to take part in runs.
type Conn struct {
	client.Client
	Namespace string
	Key       *seal.Key

	// Notify tells the user why a run is waiting. Several goroutines may call it at once.
	Notify func(format string, args ...any)
}

// Options returns the settings in Temporal's environment variables and configuration file.
// An address that is not empty replaces theirs.
func Options(address string) (client.Options, error) {
	o, err := envconfig.LoadDefaultClientOptions()
	if err != nil {
		return o, fmt.Errorf("cannot read the settings for Temporal: %w", err)
	}
	o.HostPort = cmp.Or(address, o.HostPort, client.DefaultHostPort)
	if strings.HasPrefix(o.HostPort, "http://") || strings.HasPrefix(o.HostPort, "https://") {
		return o, fmt.Errorf("the address of Temporal must be host:port, such as %s, not the URL %s", client.DefaultHostPort, o.HostPort)
	}
	o.Namespace = cmp.Or(o.Namespace, client.DefaultNamespace)
	o.Logger = log.NewStructuredLogger(slog.New(slog.DiscardHandler))
	// A worker must be back soon after the server is, or it is replaced.
	soon := backoff.DefaultConfig
	soon.BaseDelay, soon.MaxDelay = 100*time.Millisecond, time.Second
	o.ConnectionOptions.DialOptions = []grpc.DialOption{grpc.WithConnectParams(grpc.ConnectParams{Backoff: soon, MinConnectTimeout: 20 * time.Second})}
	return o, nil
}

// Dial fails if the server does not answer. Later, the connection is restored as needed.
func Dial(ctx context.Context, o client.Options, key *seal.Key, notify func(string, ...any)) (*Conn, error) {
	c, err := client.DialContext(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("cannot connect to Temporal at %s: %w", o.HostPort, err)
	}
	return &Conn{c, o.Namespace, key, notify}, nil
}
