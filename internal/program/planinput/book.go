// Package planinput collects what a saved plan is made from, besides the state of its hosts.
//
// A check cannot show what a waiting task will do. The plan pins the task's inputs instead, and is
// out of date if one of them changes. Which inputs those are is only a guess, by which a plan is refused
// early. The guarantee comes from a [Snapshot] of the project, to which a [Guard] holds each read.
package planinput

import (
	"cmp"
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
	applied Applied
	dir     string // see [Book.Dir]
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

	// Dir returns the absolute directory of its project, or "".
	Dir() string

	// MayVary reports whether its check has read a value that may differ in each check, and that a plan
	// does not repeat.
	MayVary() bool
}

// Applied is what the sources of a job have to know of the plan that it applies. The zero value stands
// for none.
type Applied struct {
	Earlier bool        // its format is before 6, so its digests depend on the connection and the times of files
	Moved   *Relocation // may be nil
	Guard   *Guard      // nil before the run, and if the plan's tasks show all that it may do

	HasDigest   func(digest string) bool      // reports whether one of its tasks has
	HasTitle    func(host, title string) bool // likewise; the label of an item does not count
	PlainTokens []string                      // what [PlainTokens] has returned for it

	// SharesListeners says that its build gave all includes of a role the same handlers, also those without
	// a name. Such a build also ran a handler for each of a role's names, and for each of its files that a play uses.
	SharesListeners bool
}

// Apply sets what [Book.Applied] returns.
func (b *Book) Apply(a Applied) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.applied = a
}

// Applied returns the zero value without a book.
func (b *Book) Applied() Applied {
	if b == nil {
		return Applied{}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.applied
}

// Dir returns the directory of the first source that has one, or "".
func (b *Book) Dir() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.findDir()
	return b.dir
}

func (b *Book) findDir() {
	for _, s := range b.sources {
		b.dir = cmp.Or(b.dir, s.Dir())
	}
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
	b.findDir()
	sources := b.sources
	b.open, b.sources = false, nil
	return sources
}
