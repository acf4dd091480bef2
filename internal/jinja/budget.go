package jinja

import (
	"context"
	"errors"
)

const (
	maxBytes   = 64 << 20    // of one value, and of all that is read and output
	maxCreated = 512 << 20   // bytes of all intermediate values together, most of them short-lived
	valueBytes = 16          // what a value costs besides its text
	maxNesting = 1000        // of a value
	maxDepth   = 10_000      // of expressions, statements, macros and includes together
	maxWork    = 100_000_000 // roughly in nodes of the tree that are evaluated
)

var (
	errTooLarge = errors.New("the template produces too much data")
	errTooDeep  = errors.New("a value is nested too deeply, or contains itself")
	errTooLong  = errors.New("the template takes too many steps")
)

// Budget limits the data that templates produce and the work that they do,
// since a few lines can ask for more than the machine has. The zero value is a full
// budget. It is not safe for concurrent use.
type Budget struct {
	Context context.Context // ends the evaluation early; may be nil

	spent, created, work int
}

func (b *Budget) interrupted() error {
	if b.Context == nil || b.Context.Err() == nil {
		return nil
	}
	return context.Cause(b.Context)
}

// Spend accounts for one value with that many bytes of text. It returns an error once the
// budget is used up.
func (b *Budget) Spend(bytes int) error {
	b.spent += valueBytes + bytes
	if b.spent > maxBytes {
		return errTooLarge
	}
	return b.interrupted()
}

// SpendEach is like [Budget.Spend] for so many values without text.
func (b *Budget) SpendEach(values int) error { return b.Spend((values - 1) * valueBytes) }

// output accounts for one piece of output. Only its own bytes count towards the size of the
// result, so that the limit does not depend on how many pieces there are.
func (b *Budget) output(bytes int) {
	b.spent, b.created = b.spent+bytes, b.created+valueBytes
	if b.spent > maxBytes || b.created > maxCreated {
		check(errTooLarge)
	}
	check(b.interrupted())
}

// labor accounts for the work of the evaluator.
func (b *Budget) labor(n int) {
	b.work += n
	if b.work > maxWork {
		check(errTooLong)
	}
	check(b.interrupted())
}

// charge accounts for a value that was just made of existing ones, and returns it.
func (b *Budget) charge(v any) any {
	text, inner := contents(v)
	b.created += valueBytes*len(inner) + text
	if b.created > maxCreated || text > maxBytes {
		check(errTooLarge)
	}
	if inner != nil {
		b.measure(v)
	}
	return v
}

// measure returns the bytes that a value would take if its parts shared nothing. It fails
// if the value is too large or too deep to walk.
func (b *Budget) measure(v any) int {
	var m size
	m.add(v, 0)
	b.labor(m.values / 4)
	return m.bytes
}

type size struct{ bytes, values int }

func (m *size) add(v any, depth int) {
	text, inner := contents(v)
	m.values++
	m.bytes += valueBytes + text
	if m.bytes > maxBytes {
		check(errTooLarge)
	}
	if depth > maxNesting {
		check(errTooDeep)
	}
	for _, item := range inner {
		if s, ok := item.(string); (ok || is[int64](item)) && depth < maxNesting && m.bytes+valueBytes+len(s) <= maxBytes {
			m.values, m.bytes = m.values+1, m.bytes+valueBytes+len(s) // most items, so without a call
		} else {
			m.add(item, depth+1)
		}
	}
	if t, ok := v.(*table); ok && t.base != nil {
		m.add(t.base, depth)
	}
}

// contents returns the length of a text, or the values that a collection holds in memory.
func contents(v any) (text int, inner []any) {
	switch v := v.(type) {
	case string:
		return len(v), nil
	case Text:
		return len(v), nil
	case BigInt:
		return len(v.magnitude), nil
	case *Dict:
		return 0, v.values
	case *table:
		return 0, v.entries.values
	case *list:
		return 0, v.items
	}
	inner, _ = lazySequence(v)
	return 0, inner
}

// reserve fails before count pieces of that size are allocated, if no budget allows them.
func reserve(count int64, size int) {
	if count > maxBytes/int64(max(size, 1)) {
		check(errTooLarge)
	}
}
