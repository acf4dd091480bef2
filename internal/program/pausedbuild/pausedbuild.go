// Package pausedbuild builds a play in two parts: up to one of its stages before that stage runs, and the rest
// afterwards. Such a play has each local file as the recipe would see it if its stages ran when they are added.
package pausedbuild

import (
	"context"
	"crypto/rand"
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// Fact has the ID of a [Build], among the facts of [program.PastHost].
const Fact = "paused build"

type key string

// Match is called for each stage that a recipe adds, until it reports the one to pause after.
type Match func(name string, steps []stepid.Step) bool

// Build runs in its own goroutine, but only during Start and Finish, unless it is released.
type Build struct {
	match   Match
	matched bool

	arrive    func()
	released  chan struct{}
	early     atomic.Bool // released is closed
	finishing chan struct{}
	done      chan struct{}

	localChanges string // for the second part
	panicked     any
}

// Start calls build with an ID for [Fact], and returns once that has paused. Job is the context of an earlier
// build. Start returns nil if no stage has matched, or if the builds are not those of a job. Otherwise
// [Build.Finish] must follow.
func Start(job context.Context, match Match, build func(id string)) *Build {
	shared := program.BuildOf(job).JobValues
	if shared == nil {
		return nil
	}
	arrived := make(chan struct{})
	b := &Build{
		match:     match,
		arrive:    sync.OnceFunc(func() { close(arrived) }),
		released:  make(chan struct{}),
		finishing: make(chan struct{}),
		done:      make(chan struct{}),
	}
	id := rand.Text()
	shared.Store(key(id), b)
	go func() {
		defer func() {
			b.panicked = recover()
			shared.Delete(key(id))
			close(b.done)
			b.arrive()
		}()
		build(id)
	}()
	<-arrived
	if !b.matched {
		b.Finish("")
		return nil
	}
	go b.releaseIfBlocking()
	return b
}

// Finish runs the second part with a new [program.Build.LocalChanges].
func (b *Build) Finish(localChanges string) {
	b.localChanges = localChanges
	close(b.finishing)
	<-b.done
	if b.panicked != nil {
		panic(b.panicked)
	}
}

// Released reports whether the second part may have run too early.
func (b *Build) Released() bool { return b.early.Load() }

// Release lets the recipes return now, since they may hold a lock. It is safe for concurrent use.
func (b *Build) Release() {
	already := b.early.Swap(true)
	if !already {
		close(b.released)
	}
}

// Of returns the build that has a context and some facts, or nil for an ordinary one.
func Of(ctx context.Context, facts map[string]map[string]string) *Build {
	id, shared := facts[program.PastHost][Fact], program.BuildOf(ctx).JobValues
	if id == "" || shared == nil {
		return nil
	}
	found, _ := shared.Load(key(id))
	b, _ := found.(*Build)
	return b
}

// AfterStage pauses if the stage matches, and returns the context for the rest of the build.
func (b *Build) AfterStage(ctx context.Context, name string, steps func() []stepid.Step) context.Context {
	if b.matched || !b.match(name, steps()) {
		return ctx
	}
	b.matched = true
	b.arrive()
	select {
	case <-b.released:
		return ctx
	case <-b.finishing:
		return program.WithBuild(ctx, func(rest *program.Build) { rest.LocalChanges = b.localChanges })
	}
}

// AfterRecipes keeps a released build from changing its job while hosts are at work. The receiver may be nil.
func (b *Build) AfterRecipes() {
	if b != nil && b.matched {
		<-b.finishing
	}
}
