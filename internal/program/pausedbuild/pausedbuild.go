// Package pausedbuild builds a play in two parts: up to one of its stages before that stage runs, and the rest
// afterwards. Such a play has each local file as the recipe would see it if its stages ran when they are added.
package pausedbuild

import (
	"context"
	"crypto/rand"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
)

// Fact has the ID of a [Build], among the facts of [program.PastHost].
const Fact = "paused build"

type key string

// Spec says how to start a build.
type Spec struct {
	Job   context.Context // of an earlier build
	Match Matcher
	Run   func(id string) // builds the play, with that ID for [Fact]

	trial bool // see [Spec.Try]
}

// Build runs in its own goroutine, but only during Start, Advance and Finish, unless it is released.
type Build struct {
	spec   Spec
	paused bool // it has paused at least once
	due    bool // it will pause at the next stage that matches

	arrived   chan struct{}
	advancing chan advance
	released  chan struct{}
	early     atomic.Bool // released is closed
	finishing chan struct{}
	done      chan struct{}

	localChanges string // for the second part
	panicked     any
}

// Start returns once the build has paused, and [Build.Finish] must follow. It returns nil if no stage has
// matched, or if the builds are not those of a job. [Spec.Try] must have succeeded.
func (s Spec) Start() *Build {
	shared := program.BuildOf(s.Job).JobValues
	if shared == nil {
		return nil
	}
	b := &Build{
		spec:      s,
		due:       true,
		arrived:   make(chan struct{}),
		advancing: make(chan advance),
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
			close(b.arrived)
		}()
		s.Run(id)
	}()
	<-b.arrived
	if !b.paused {
		b.Finish("")
		return nil
	}
	go b.releaseIfBlocking()
	return b
}

// Try pauses two builds at once, and finishes them. It reports whether a stage matches, and whether a pause there
// is safe. It is not if the recipe holds a lock or changes the [processState]. The second build counts as blocked
// once it has taken ten times as long as the first, plus the patience.
func (s Spec) Try(patience time.Duration, localChanges string) (matches, safe bool) {
	s.trial = true
	before := currentState()
	started := time.Now()
	first := s.Start()
	if first == nil {
		return false, false
	}
	defer first.Finish(localChanges)
	timer := time.AfterFunc(patience+10*time.Since(started), first.Release)
	second := s.Start()
	inTime := timer.Stop()
	if second == nil { // the first may have matched by chance
		return !inTime, false
	}
	defer second.Finish(localChanges)
	return true, inTime && !first.Released() && !currentState().heldByTwoBuilds(before)
}

// Advance runs the build up to a later stage, and reports whether it has paused there. If not, only Finish may follow.
func (b *Build) Advance(match Matcher, localChanges string) (paused bool) {
	select {
	case <-b.released:
		return false
	case b.advancing <- advance{match, localChanges}:
	}
	<-b.arrived
	return !b.due
}

type advance struct {
	match        Matcher
	localChanges string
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

// Release lets the recipes return now, since they may hold a lock. It is safe for concurrent use.
func (b *Build) Release() {
	already := b.early.Swap(true)
	if !already {
		close(b.released)
	}
}

// Released reports whether the second part may have run too early.
func (b *Build) Released() bool { return b.early.Load() }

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

// AfterStage pauses if the last stage matches, and then returns the new [program.Build.LocalChanges]. Before that it
// calls others, which may be nil, to build the remaining variants of the recipe. One of those may pause instead.
func (b *Build) AfterStage(stages Stages, others func()) (localChanges string, resumed bool) {
	if !b.due || !b.spec.Match(stages) {
		return "", false
	}
	if others != nil && !b.spec.trial && !b.paused {
		others()
		if b.paused {
			return "", false
		}
	}
	b.paused, b.due = true, false
	b.arrived <- struct{}{}
	select {
	case next := <-b.advancing:
		b.spec.Match, b.due = next.match, true
		return next.localChanges, true
	case <-b.released:
		return "", false
	case <-b.finishing:
		return b.localChanges, true
	}
}

// AfterRecipes keeps a released build from changing its job while that is in use. The receiver may be nil.
func (b *Build) AfterRecipes() {
	if b == nil || !b.paused {
		return
	}
	if b.due {
		b.arrived <- struct{}{}
	}
	<-b.finishing
}
