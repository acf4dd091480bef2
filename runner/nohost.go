package runner

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
)

// noHost returns the error of a job without hosts. All are the play's hosts without the limit.
func (j *Job) noHost(all []string) error {
	err := &NoHostError{Limit: j.request.options.Limit, Hosts: all}
	if len(all) > 0 {
		return err
	}
	var reasons []string
	for _, s := range j.play.Stages {
		if segments := program.Unwrap(s.Handle()); len(segments) > 0 && segments[0].Late != nil && segments[0].Late.Flow.WhyNoHosts != nil {
			reasons = append(reasons, segments[0].Late.Flow.WhyNoHosts())
		}
	}
	if reasons == nil {
		return err
	}
	return &unmatchedError{err, strings.Join(reasons, "\n")}
}

// unmatchedError is a [*NoHostError] that names the patterns of a playbook's plays.
type unmatchedError struct {
	cause *NoHostError
	text  string
}

func (e *unmatchedError) Error() string { return e.text }
func (e *unmatchedError) Unwrap() error { return e.cause }

// NoHostError says that a run would have no host to work on.
type NoHostError struct {
	Limit string   // Options.Limit
	Hosts []string // that the run would work on without it
}

func (e *NoHostError) Error() string {
	if len(e.Hosts) == 0 {
		return "the recipe has no host to work on"
	}
	return fmt.Sprintf("the limit %q leaves none of these hosts: %s", e.Limit, strings.Join(e.Hosts, ", "))
}
