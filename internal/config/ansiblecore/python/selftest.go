package python

import (
	"cmp"
	"context"
	"fmt"

	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
	"github.com/hrun-dev/hrun/internal/diag/warning"
)

// Part is a part of the bridge that selftest.py can test.
type Part string

// The parts.
const (
	Tasks     Part = "tasks"     // modules and action plugins
	Templates Part = "templates" // filters, tests and lookups
)

// Incompatible returns the error for a test that the ansible-core of a worker has failed.
func (w *Worker) Incompatible(what, why string) error {
	return fmt.Errorf("hrun cannot run %s in ansible-core %s: %s; %s", what, w.server.release, why, ansiblecore.Advice)
}

// Try starts the server, and returns an error if a part does not work with its ansible-core. It tests each part once.
func (p *Process) Try(ctx context.Context, part Part) error {
	p.trying.Lock()
	defer p.trying.Unlock()
	if verdict, known := p.verdicts[part]; known {
		return verdict
	}
	w, err := p.Fork(ctx, Preparation{Op: "selftest"})
	if err != nil {
		return err
	}
	defer w.Close()
	defer context.AfterFunc(ctx, w.Abort)()
	var reply struct{ Error string }
	err = w.Exchange(map[string]any{"op": "selftest", "part": part, "thorough": !w.server.release.Before(ansiblecore.Newest)}, &reply, 0)
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	if reply.Error != "" {
		err = w.Incompatible("the plugins of "+string(part), reply.Error)
	}
	if p.verdicts == nil {
		p.verdicts = map[Part]error{}
	}
	p.verdicts[part] = err
	return err
}

func (p *Process) warnIfUntested(r ansiblecore.Release) {
	if p.Warn != nil && r.IsUntested() {
		p.Warn(warning.UntestedAnsible.Labelf("ansible-core %s is newer than the releases that hrun is tested with; if a plugin fails, %s", r, ansiblecore.Advice))
	}
}
