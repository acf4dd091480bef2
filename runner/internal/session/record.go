package session

import (
	"context"
	"sync"

	"github.com/hrun-dev/hrun/runner/internal/session/recordscript"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

// startRecording adds what the host needs to record the batch's chain, if it keeps a record.
func (s *shell) startRecording(b *Batch, program *wire.Batch) {
	if b.Record == nil {
		return
	}
	if !s.records {
		program.DefineRecording()
		s.records = true
	}
	program.StartRecording(*b.Record)
	if b.elsewhere != "" {
		program.RecordElsewhere(b.elsewhere)
	}
}

// withoutRecord returns the batch for a one-shot shell, whose state directory does not last. Its changes
// are only named, in the record of the session's own account. The second batch does that, and may be nil.
func withoutRecord(b Batch) (chain Batch, note *Batch) {
	if b.Record == nil {
		return b, nil
	}
	chain = b
	chain.Record = nil
	var entries []*recordscript.Entry
	for _, l := range b.Chain {
		if l.Record != nil {
			entries = append(entries, l.Record)
		}
	}
	script := recordscript.Elsewhere(entries)
	if script == "" {
		return chain, nil
	}
	return chain, &Batch{Record: b.Record, elsewhere: script}
}

// noteMeanwhile has the session's own shell run a batch from [withoutRecord] while a one-shot shell works, so
// both take one round trip. The batch may be nil. The returned function waits for it.
func (s *Session) noteMeanwhile(ctx context.Context, note *Batch) (wait func()) {
	own := s.shell
	if note == nil || own == nil {
		return func() {}
	}
	var running sync.WaitGroup
	name := s.host.Name
	s.past.trips--
	running.Go(func() {
		_ = own.run(ctx, name, note, &s.manager.chains, func(Result) {}) // the next batch finds the shell broken
	})
	return running.Wait
}
