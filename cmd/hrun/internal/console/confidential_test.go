package console

import (
	"bytes"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestWarningsAreMasked(t *testing.T) {
	var errs bytes.Buffer
	c := &Console{Stderr: &errs}
	c.Mask(func() []sh.Secret { return []sh.Secret{sh.NewSecret(`corr"ect-horse`), sh.NewSecret("4711")} })
	c.Warn("it is 4711")
	if got := errs.String(); got != "warning: it is (secret)\n" {
		t.Errorf("warned %q", got)
	}
}
