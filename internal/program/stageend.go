package program

import "context"

// StageEnds are the functions that add work to a host after all the roles of a stage.
type StageEnds[H any] []func(*H) error

// StageEndsOf returns those of a host in a play. One that a role appends applies to that role's stage,
// and to the host's later ones.
func StageEndsOf[H, P any](ctx context.Context, play *P, host string) *StageEnds[H] {
	type place struct {
		play *P // a recipe is built for each set of parameters
		host string
	}
	return PerBuild(ctx, place{play, host}, func() *StageEnds[H] { return new(StageEnds[H]) })
}
