package describe

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// gathered keeps the facts that a play of one host and one task returns.
type gathered struct {
	observe.Nothing
	facts any
}

func (g *gathered) Result(_ string, r observe.Result) { g.facts = r.Values["ansible_facts"] }

// gatherFacts checks a play that only calls setup, and returns the facts as JSON.
func gatherFacts(ctx context.Context, in *invocation.Invocation, client *runner.Client, play value.Node) ([]byte, error) {
	var found gathered
	ctx = program.WithBuild(observe.With(ctx, &found), func(b *program.Build) {
		b.AdHoc = true
		b.InlinePlay = &play
	})
	job, err := client.Preview(ctx, recipes.Named{Name: "setup", Recipe: playbook.Playbook{Files: []string{"setup"}}})
	if err != nil {
		return nil, err
	}
	in.Mask(job.Secrets)
	var failure error
	_, err = job.Check(ctx, report.Func(func(e report.Event) {
		if e.Err != nil && failure == nil {
			failure = e.Err
		}
	}))
	switch {
	case err != nil && failure != nil:
		in.Warn("the facts could not be gathered: " + failure.Error())
		return nil, err
	case err != nil:
		return nil, err
	case found.facts == nil:
		return nil, errors.New("the host has returned no facts")
	}
	return json.Marshal(found.facts)
}
