// Package pin collects what a saved plan is made from, besides the state of its hosts.
//
// A check cannot show what a waiting task will do. The plan pins the task's inputs instead, and is
// out of date if one of them changes.
package pin

import (
	"context"
	"sync"
)

// Book follows the runs of one job. The zero value is closed, and so is nil. It is safe for
// concurrent use.
type Book struct {
	mu      sync.Mutex
	open    bool
	sources []Source
	values  Values
}

// Values returns those of the job, or nil without a book.
func (b *Book) Values() *Values {
	if b == nil {
		return nil
	}
	return &b.values
}

// Source is a part of a play that has inputs of its own, such as a playbook.
type Source interface {
	// Pin adds all that the part has read in a check, and all that it may read when it is applied.
	Pin(*Inputs)
}

type bookKey struct{}

// Building returns the context for one build of the job's play. The sources of earlier builds are
// dropped, unless they belong to the check that the book follows.
func (b *Book) Building(ctx context.Context) context.Context {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.open {
		b.sources = nil
	}
	return context.WithValue(ctx, bookKey{}, b)
}

// Enlist adds a source to the book of a context, and returns that book or nil.
func Enlist(ctx context.Context, s Source) *Book {
	b, _ := ctx.Value(bookKey{}).(*Book)
	if b != nil {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.sources = append(b.sources, s)
	}
	return b
}

// Open starts to follow a check. Built says that it runs the play of the last build.
func (b *Book) Open(built bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.open = true
	if !built {
		b.sources = nil
	}
}

// IsOpen reports whether a check is being followed, so that its sources have to note what they read.
func (b *Book) IsOpen() bool {
	if b == nil {
		return false
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.open
}

// Close ends the check, and returns its sources.
func (b *Book) Close() []Source {
	b.mu.Lock()
	defer b.mu.Unlock()
	sources := b.sources
	b.open, b.sources = false, nil
	return sources
}
