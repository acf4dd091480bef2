package message

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"math/big"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// Decoder reads a message, with the methods of the same names as those that have written it. After an
// error, it returns zero values.
type Decoder struct {
	data []byte
	vars *vars.Run
	err  error
}

var errDamaged = errors.New("a message from another worker is damaged")

// Open returns a message's kind, and a decoder for the rest. The variables get the secrets in it.
func Open(data []byte, v *vars.Run) (kind int, _ *Decoder) {
	d := &Decoder{data: data, vars: v}
	if got := d.Number(); got != version {
		d.fail(fmt.Errorf("a message from another worker has version %d, not %d; run the same release of hrun on all workers", got, version))
	}
	return d.Number(), d
}

// Err returns the first error, or nil.
func (d *Decoder) Err() error { return d.err }

// HasMore reports whether a part of the message is unread.
func (d *Decoder) HasMore() bool { return len(d.data) > 0 }

// Reject marks the message as damaged, unless it has an error already.
func (d *Decoder) Reject() { d.fail(errDamaged) }

func (d *Decoder) fail(err error) {
	d.data = nil
	if d.err == nil {
		d.err = err
	}
}

func (d *Decoder) unsigned() uint64 {
	n, size := binary.Uvarint(d.data)
	if size <= 0 {
		d.fail(errDamaged)
		return 0
	}
	d.data = d.data[size:]
	return n
}

// Number reads a number.
func (d *Decoder) Number() int { return int(d.unsigned()) }

// count reads the number of items that follow, each of at least a byte.
func (d *Decoder) count() int {
	n := d.unsigned()
	if n > uint64(len(d.data)) {
		d.fail(errDamaged)
		return 0
	}
	return int(n)
}

// Flags reads booleans.
func (d *Decoder) Flags(all ...*bool) {
	bits := d.Number()
	for i, flag := range all {
		*flag = bits&(1<<i) != 0
	}
}

// Text reads a text.
func (d *Decoder) Text() string {
	n := d.count()
	text := string(d.data[:n])
	d.data = d.data[n:]
	return text
}

// Texts reads a list of texts.
func (d *Decoder) Texts() (all []string) {
	for range d.count() {
		all = append(all, d.Text())
	}
	return all
}

func (d *Decoder) traced() string {
	text := d.Text()
	o := vars.Origin{}
	var retired, encrypted, inferred, printable bool // older journals may have the first set
	d.Flags(&retired, &o.Authored, &encrypted, &inferred, &printable)
	o.Secrets = d.Texts()
	if encrypted {
		o.Ciphertext = d.Text()
	}
	if inferred {
		o.Inferred = d.Texts()
	}
	if printable {
		o.Generated = d.Texts()
		o.Guessed = d.Texts()
	}
	return d.vars.Adopt(text, o)
}

// Value reads a value or a node.
func (d *Decoder) Value() any {
	switch d.Number() {
	case tagNull:
		return nil
	case tagFalse:
		return false
	case tagTrue:
		return true
	case tagInteger:
		zigzag := d.unsigned()
		return int64(zigzag>>1) ^ -int64(zigzag&1)
	case tagBigInt:
		if i, ok := new(big.Int).SetString(d.Text(), 16); ok {
			return jinja.Integer(i)
		}
	case tagFloat:
		return math.Float64frombits(d.unsigned())
	case tagString:
		return d.traced()
	case tagText:
		return jinja.Text(d.traced())
	case tagList:
		return d.values()
	case tagTuple:
		return jinja.Tuple(d.values())
	case tagDict:
		return d.pairs()
	case tagPartial:
		return &vars.Partial{Cause: d.Text(), Dict: d.dict()}
	case tagOmit:
		return jinja.Omit{}
	case tagUndefined:
		return jinja.Undefined{Reason: d.Text()}
	case tagUnknown:
		return jinja.Unknown{Cause: d.Text()}
	case tagNode:
		return d.node()
	}
	d.fail(errDamaged)
	return nil
}

func (d *Decoder) values() []any {
	all := make([]any, d.count())
	for i := range all {
		all[i] = d.Value()
	}
	return all
}

func (d *Decoder) dict() *jinja.Dict {
	if d.Number() != tagDict {
		d.fail(errDamaged)
	}
	return d.pairs()
}

func (d *Decoder) pairs() *jinja.Dict {
	all := &jinja.Dict{}
	for range d.count() {
		switch key := d.Value(); key.(type) {
		case nil, bool, int64, jinja.BigInt, float64, string, jinja.Text:
			all.Set(key, d.Value())
		default:
			d.fail(errDamaged)
		}
	}
	return all
}

func (d *Decoder) place() value.Place {
	p := value.Place{File: d.Text(), Line: d.Number(), Base: d.Text()}
	d.Flags(&p.Sealed, &p.Extra, &p.Config, &p.Generated)
	return p
}

func (d *Decoder) node() value.Node {
	n := value.Node{Place: d.place(), Kind: value.Kind(d.Number()), Form: value.Form(d.Number())}
	d.Flags(&n.Secret)
	n.Text = d.traced()
	for range d.count() {
		n.Items = append(n.Items, d.node())
	}
	for range d.count() {
		pair := value.Entry{Place: d.place(), Key: d.Text(), KeyKind: value.Kind(d.Number())}
		d.Flags(&pair.SecretKey)
		pair.Value = d.node()
		n.Pairs = append(n.Pairs, pair)
	}
	return n
}

// Changes reads edits of a host's variables, as functions that make them.
func (d *Decoder) Changes() (all []func(vars.State) vars.State) {
	for range d.count() {
		change, err := vars.Edit{Kind: vars.EditKind(d.Number()), Name: d.Text(), Value: d.Value()}.Change()
		if err != nil {
			d.fail(errDamaged)
			return nil
		}
		all = append(all, change)
	}
	return all
}

// recordedError has the text of an error, and as much of its cause as decides a play's path.
type recordedError struct {
	text  string
	cause error
}

func (e *recordedError) Error() string { return e.text }

func (e *recordedError) Unwrap() error { return e.cause }

// Answer reads a value, or else the error that was written in its place.
func (d *Decoder) Answer() (any, error) {
	var failed, missing bool
	d.Flags(&failed, &missing)
	if !failed {
		return d.Value(), nil
	}
	err := &recordedError{text: d.traced()}
	err.cause, _ = d.Value().(error)
	if err.cause == nil && missing {
		err.cause = fs.ErrNotExist
	}
	return nil, err
}
