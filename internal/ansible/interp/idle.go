package interp

import (
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// idle is the driver of a lookahead. It embeds only the methods without effects, so a new one with
// an effect does not compile until it is here. It ends the lookahead where the real walk will drop
// all observations.
type idle struct{ program.Status }

var _ program.Driver = idle{}

func (idle) Do(*program.Step, program.Lookahead) (program.Outcome, error) {
	return program.Outcome{}, program.ErrEnough
}
func (idle) Sleep(time.Duration, string, string) error { return program.ErrEnough }
func (idle) Reconnect(time.Duration) error             { return program.ErrEnough }

func (idle) DeclareEffects(*program.Step, bool) bool                  { return false }
func (idle) Report(v program.Verdict) error                           { return v.Err }
func (idle) Skip(program.Verdict)                                     {}
func (idle) Expire()                                                  {}
func (idle) Wait([]int) error                                         { return nil }
func (idle) Stop()                                                    {}
func (idle) Resume()                                                  {}
func (idle) ClearFailures(string, bool)                               {}
func (idle) Claim(string, func(program.Record) bool) []program.Record { return nil }
func (idle) Mark(bool, ...program.Record) error                       { return nil }
func (idle) Login(inventory.Host)                                     {}
func (idle) Publish([]byte)                                           {}
func (idle) Warn(string)                                              {}
func (idle) Infer(string)                                             {}
func (idle) Conceal(string)                                           {}

func (idle) Record(string, bool, func() []byte) ([]byte, bool, error) {
	return nil, false, program.ErrEnough
}
