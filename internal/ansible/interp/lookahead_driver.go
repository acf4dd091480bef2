package interp

import (
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
)

// idleDriver is the driver of a lookahead. It embeds only the methods without effects, so a new one with
// an effect does not compile until it is here. It ends the lookahead where the real walk will drop
// all observations.
type idleDriver struct{ program.Status }

var _ program.Driver = idleDriver{}

func (idleDriver) Do(*program.Step, program.Lookahead) (program.Outcome, error) {
	return program.Outcome{}, program.ErrEnough
}
func (idleDriver) Sleep(time.Duration, string, string) error { return program.ErrEnough }
func (idleDriver) Reconnect(time.Duration) error             { return program.ErrEnough }

func (idleDriver) DeclareEffects(*program.Step, bool) bool                            { return false }
func (idleDriver) Report(v program.Verdict) error                                     { return v.Err }
func (idleDriver) Skip(program.Verdict)                                               {}
func (idleDriver) Expire()                                                            {}
func (idleDriver) LookupActed()                                                       {}
func (idleDriver) Wait([]int) error                                                   { return nil }
func (idleDriver) Stop()                                                              {}
func (idleDriver) Resume()                                                            {}
func (idleDriver) ClearFailures(string, bool)                                         {}
func (idleDriver) Claim(program.Claimant, func(program.Record) bool) []program.Record { return nil }
func (idleDriver) Mark(bool, ...program.Record) error                                 { return nil }
func (idleDriver) Login(inventory.Host)                                               {}
func (idleDriver) Publish([]byte)                                                     {}
func (idleDriver) Warn(string)                                                        {}
func (idleDriver) Infer(string, secret.Kind)                                          {}
func (idleDriver) Conceal(string)                                                     {}

func (idleDriver) Record(string, bool, func() []byte) ([]byte, bool, error) {
	return nil, false, program.ErrEnough
}
