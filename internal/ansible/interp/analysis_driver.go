package interp

import (
	"time"

	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
)

// unstartedRun is the status of a run that has not started.
type unstartedRun struct {
	host   string
	batch  *program.Batch
	filter program.Filter
}

func (b unstartedRun) Host() string                         { return b.host }
func (b unstartedRun) Batch() *program.Batch                { return b.batch }
func (b unstartedRun) Filter() program.Filter               { return b.filter }
func (unstartedRun) Selected(string) bool                   { return true }
func (unstartedRun) Limit() string                          { return "" }
func (unstartedRun) Forks() int                             { return 0 }
func (unstartedRun) TaskTimeout() time.Duration             { return 0 }
func (unstartedRun) Check() bool                            { return false }
func (unstartedRun) Pending() bool                          { return false }
func (unstartedRun) Earlier() string                        { return "" }
func (unstartedRun) ProvisionalCause() string               { return "" }
func (unstartedRun) AlteredLocally(effects.Resource) string { return "" }
func (unstartedRun) Reviewed() bool                         { return false }
func (unstartedRun) Shared() bool                           { return false }
func (unstartedRun) Elsewhere(string) bool                  { return false }
func (unstartedRun) Shown(text string) string               { return text }
func (unstartedRun) Mask(text string) string                { return text }
func (unstartedRun) Printed(text string) string             { return text }
func (unstartedRun) NoteLiteral(string)                     {}
