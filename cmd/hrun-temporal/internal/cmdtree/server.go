package cmdtree

import (
	"cmp"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"go.temporal.io/sdk/client"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/connect"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/seal"
	"github.com/hrun-dev/hrun/internal/text/printable"
)

const keyVariable = "HRUN_TEMPORAL_KEY_FILE"

// server holds the flags of every command that talks to Temporal.
type server struct{ address, keyFile string }

func addServer(cmd *cobra.Command) *server {
	s := &server{}
	cmd.Flags().StringVar(&s.address, "address", "", "`host:port` of the Temporal server (default: $TEMPORAL_ADDRESS, or localhost:7233)")
	cmd.Flags().StringVar(&s.keyFile, "key-file", "", "`file` with the key that clients and workers share (default: $"+keyVariable+")")
	return s
}

// settings reads the key and Temporal's settings. Call it once: it takes the credentials out of
// the environment, which local tasks would inherit.
func (s *server) settings(cmd *cobra.Command) (o client.Options, key *seal.Key, err error) {
	path := cmp.Or(s.keyFile, os.Getenv(keyVariable))
	if path == "" {
		return o, nil, usage(cmd, "no key: pass --key-file or set %s to a file from the keygen command", keyVariable)
	}
	if key, err = seal.Load(path); err != nil {
		return o, nil, err
	}
	o, err = connect.Options(s.address)
	forgetCredentials()
	return o, key, err
}

// forgetCredentials unsets those of Temporal's variables that can hold a credential. Any header may.
func forgetCredentials() {
	credentials := []string{"TEMPORAL_API_KEY", "TEMPORAL_TLS_CLIENT_KEY_DATA", "TEMPORAL_CODEC_AUTH"}
	for _, entry := range os.Environ() {
		name, _, _ := strings.Cut(entry, "=")
		if slices.Contains(credentials, name) || strings.HasPrefix(name, "TEMPORAL_GRPC_META_") {
			_ = os.Unsetenv(name) // fails only for names that cannot be set either
		}
	}
}

func (s *server) dial(cmd *cobra.Command) (*connect.Conn, error) {
	o, key, err := s.settings(cmd)
	if err != nil {
		return nil, err
	}
	return connect.Dial(cmd.Context(), o, key, notifier(cmd, 0))
}

// notifier returns a function that writes a line to stderr, with the flags of package log.
func notifier(cmd *cobra.Command, flags int) func(string, ...any) {
	logger := log.New(cmd.ErrOrStderr(), "", flags)
	return func(format string, args ...any) { logger.Print(printable.Text(fmt.Sprintf(format, args...))) }
}
