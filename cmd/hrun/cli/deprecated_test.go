package cli_test

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/runner"
)

func TestFactErrorMatchesThatOfTheRunner(t *testing.T) {
	var err error = &runner.FactError{Host: "web", Err: errors.New("not a number")}
	if e, ok := errors.AsType[*cli.FactError](err); !ok || e.Host != "web" {
		t.Errorf("got %v", e)
	}
}
