package systemssh

import (
	"context"
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// trusting stands in for the built-in client. It records any key, and knows nothing of the run.
type trusting struct{}

func (trusting) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	h.Connection.TrustNew = true
	return newDialer().Dial(ctx, h)
}

func TestUnconfirmedMachineGetsNoPasswordUnderAnyName(t *testing.T) {
	t.Setenv("SSH_ASKPASS", "")
	answers := make(chan string, 10)
	h := asking(t, "", func(answer string) { answers <- answer })
	h.Connection.TrustNew = false
	d := newDialer()
	d.BuiltIn = trusting{}
	_, err := d.Dial(t.Context(), h) // it records the key
	if !errors.Is(err, transport.ErrLoginRefused) {
		t.Fatal(err)
	}
	h.Connection.Password = "secret"
	for _, name := range []string{h.Name, "other"} {
		h.Name = name
		_, err = d.Dial(t.Context(), h)
		if len(answers) > 0 || !errors.As(err, new(*transport.UnknownHostError)) {
			t.Fatalf("%s got %d passwords: %v", name, len(answers), err)
		}
	}
	h.Connection.TrustNew = true
	_, err = d.Dial(t.Context(), h)
	if len(answers) != 1 {
		t.Errorf("with accept-new, it got %d passwords: %v", len(answers), err)
	}
}

func TestKeyFromTheBuiltInClientStaysUnconfirmed(t *testing.T) {
	t.Setenv("SSH_ASKPASS", "")
	h, d := newSSHD(t).host, newDialer()
	d.BuiltIn = trusting{}
	h.Connection.Become = inventory.Become{Enabled: true, User: "app", Password: "right"}
	must(t, dial(t, d, h).Close())
	_, err := dial(t, d, h).Shell(t.Context())
	if !errors.As(err, new(*transport.UnknownHostError)) {
		t.Errorf("sudo after a second login: %v", err)
	}
}
