package stream_test

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/stream"
)

// A name that DNS does not know is looked up as ssh does, through nsswitch.conf(5).
func TestNamesOfTheSystem(t *testing.T) {
	dir := t.TempDir()
	script := `#!/bin/sh
[ "$1 $2" = "ahosts pi.local" ] || exit 2
printf '%s\n' 'fe80::1%eth0    STREAM pi.local' 'fe80::1%eth0    DGRAM' '10.0.0.7        STREAM' '10.0.0.7        DGRAM'
`
	if err := os.WriteFile(filepath.Join(dir, "getent"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	refused := errors.New("refused")
	ours, theirs := net.Pipe()
	defer theirs.Close()
	defer ours.Close()
	var dialled []string
	dial := stream.ThroughNSS(func(_ context.Context, _, address string) (net.Conn, error) {
		dialled = append(dialled, address)
		switch address {
		case "10.0.0.7:22":
			return ours, nil
		case "[fe80::1%eth0]:22", "known:22":
			return nil, refused
		}
		return nil, &net.DNSError{Err: "no such host", Name: address, IsNotFound: true}
	})
	for _, c := range []struct {
		name  string
		err   error
		tried []string
	}{
		{"pi.local", nil, []string{"pi.local:22", "[fe80::1%eth0]:22", "10.0.0.7:22"}},
		{"known", refused, []string{"known:22"}},
		{"missing", &net.DNSError{}, []string{"missing:22"}},
		{"-s", &net.DNSError{}, []string{"-s:22"}},
	} {
		dialled = nil
		_, err := dial(t.Context(), "tcp", c.name+":22")
		var unknown *net.DNSError
		if _, wanted := c.err.(*net.DNSError); !slices.Equal(dialled, c.tried) || wanted != errors.As(err, &unknown) || !wanted && !errors.Is(err, c.err) {
			t.Errorf("%s: %v after %v, want %v after %v", c.name, err, dialled, c.err, c.tried)
		}
	}
}
