package become

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// stalledScreen gives up on the login when it is read.
type stalledScreen struct {
	giveUp func()
	end    <-chan struct{}
}

func (s stalledScreen) Read([]byte) (int, error) {
	s.giveUp()
	<-s.end
	return 0, io.EOF
}

func TestUnansweredPromptIsInTheError(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err := OnTerminal(ctx, inventory.Become{Enabled: true, Password: "hunter2"}, "", func(context.Context, []string) (*transport.Shell, error) {
		screen := io.MultiReader(strings.NewReader("hunter2\r\nVerification code: "), stalledScreen{cancel, t.Context().Done()})
		return &transport.Shell{Stdout: screen, Close: func() error { return nil }}, nil
	})
	if err == nil || !strings.Contains(err.Error(), "Verification code:") || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("the error is %v", err)
	}
}
