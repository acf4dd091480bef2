package sshconfig

import (
	"context"
	"sync"
)

// memo computes each value once, however many goroutines ask for it.
type memo[T any] struct{ entries sync.Map }

type entry[T any] struct {
	turn  chan struct{} // a lock that a context can give up on
	done  bool
	value T
	err   error
}

// get keeps errors too, unless the caller's context caused them.
func (m *memo[T]) get(ctx context.Context, key string, compute func() (T, error)) (value T, err error) {
	stored, _ := m.entries.LoadOrStore(key, &entry[T]{turn: make(chan struct{}, 1)})
	e := stored.(*entry[T])
	select {
	case e.turn <- struct{}{}:
		defer func() { <-e.turn }()
	case <-ctx.Done():
		return value, context.Cause(ctx)
	}
	if !e.done {
		e.value, e.err = compute()
		e.done = ctx.Err() == nil
	}
	return e.value, e.err
}
