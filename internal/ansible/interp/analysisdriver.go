package interp

import (
	"time"

	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
)

// bystander is the status of a run that has not started.
type bystander struct {
	host   string
	batch  *program.Batch
	filter program.Filter
}

func (b bystander) Host() string                         { return b.host }
func (b bystander) Batch() *program.Batch                { return b.batch }
func (b bystander) Filter() program.Filter               { return b.filter }
func (bystander) Selected(string) bool                   { return true }
func (bystander) Limit() string                          { return "" }
func (bystander) Forks() int                             { return 0 }
func (bystander) TaskTimeout() time.Duration             { return 0 }
func (bystander) Check() bool                            { return false }
func (bystander) Pending() bool                          { return false }
func (bystander) Earlier() string                        { return "" }
func (bystander) ProvisionalCause() string               { return "" }
func (bystander) AlteredLocally(effects.Resource) string { return "" }
func (bystander) Reviewed() bool                         { return false }
func (bystander) Shared() bool                           { return false }
func (bystander) Elsewhere(string) bool                  { return false }
func (bystander) Shown(text string) string               { return text }
func (bystander) Mask(text string) string                { return text }
