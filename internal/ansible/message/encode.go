// Package message encodes a playbook's values for other processes: the workers of a distributed run,
// and the run of a saved plan.
//
// A message is its version, its kind, and then numbers, texts and values, which the reader must take in
// the order of their writing. JSON would lose the types of keys, and bytes that are not UTF-8.
package message

import (
	"encoding/binary"
	"errors"
	"io/fs"
	"math"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// version starts each message. Journals and saved plans store messages, so later releases must go on reading it.
const version = 1

// The tags of values. Journals store these numbers.
const (
	tagNull = iota
	tagFalse
	tagTrue
	tagInteger
	tagFloat
	tagString
	tagText
	tagList
	tagTuple
	tagDict
	tagPartial
	tagOmit
	tagUndefined
	tagUnknown
	tagNode
	tagBigInt
)

// Encoder writes a message. Its methods return it, so that calls can be chained.
type Encoder struct {
	data    []byte
	vars    *vars.Run
	forPlan bool
}

// New starts a message of some kind. The variables tell which of its texts are secret.
func New(kind int, v *vars.Run) *Encoder {
	return (&Encoder{vars: v}).Number(version).Number(kind)
}

// Bytes returns the message as it is so far.
func (e *Encoder) Bytes() []byte { return e.data }

// Number writes a number that is not negative.
func (e *Encoder) Number(n int) *Encoder {
	e.data = binary.AppendUvarint(e.data, uint64(n))
	return e
}

// Flags writes booleans. A later release may add more at the end, which older messages have as false.
func (e *Encoder) Flags(all ...bool) *Encoder {
	bits := 0
	for i, set := range all {
		if set {
			bits |= 1 << i
		}
	}
	return e.Number(bits)
}

// Text writes a text that is not secret.
func (e *Encoder) Text(text string) *Encoder {
	e.data = append(e.Number(len(text)).data, text...)
	return e
}

// Texts writes a list of texts that are not secret.
func (e *Encoder) Texts(all []string) *Encoder {
	e.Number(len(all))
	for _, text := range all {
		e.Text(text)
	}
	return e
}

// traced writes a text with its origin, so that what a filter makes of a secret is masked on
// every worker.
func (e *Encoder) traced(text string) *Encoder {
	o := e.vars.Origin(text)
	printable := !e.forPlan && len(o.Generated)+len(o.Guessed) > 0
	e.Text(text).Flags(false, o.Authored, o.Ciphertext != "", len(o.Inferred) > 0, printable).Texts(o.Secrets)
	if o.Ciphertext != "" {
		e.Text(o.Ciphertext)
	}
	if len(o.Inferred) > 0 {
		e.Texts(o.Inferred)
	}
	if printable {
		e.Texts(o.Generated).Texts(o.Guessed)
	}
	return e
}

// ForPlan leaves the printable secrets out of the origins of texts. The format of saved plans has no place for
// them, and a plan's run finds them as its check did.
func (e *Encoder) ForPlan() *Encoder {
	e.forPlan = true
	return e
}

// Value writes a final value or a node. A lazy mapping is evaluated.
func (e *Encoder) Value(v any) *Encoder {
	switch v := v.(type) {
	case nil:
		return e.Number(tagNull)
	case bool:
		if v {
			return e.Number(tagTrue)
		}
		return e.Number(tagFalse)
	case int64:
		e.data = binary.AppendVarint(e.Number(tagInteger).data, v)
		return e
	case jinja.BigInt:
		return e.Number(tagBigInt).Text(v.Int().Text(16))
	case jinja.Deferred:
		return e.Value(valueOr(v.Value()))
	case float64:
		e.data = binary.AppendUvarint(e.Number(tagFloat).data, math.Float64bits(v))
		return e
	case string:
		return e.Number(tagString).traced(v)
	case jinja.Text:
		return e.Number(tagText).traced(string(v))
	case []any:
		return e.Number(tagList).values(v)
	case jinja.Tuple:
		return e.Number(tagTuple).values(v)
	case jinja.Omit:
		return e.Number(tagOmit)
	case jinja.Undefined:
		return e.Number(tagUndefined).Text(v.Reason)
	case jinja.Unknown:
		return e.Number(tagUnknown).Text(v.Cause)
	case value.Node:
		return e.Number(tagNode).node(v)
	case *vars.Partial:
		return e.Number(tagPartial).Text(v.Cause).Value(v.Dict)
	case jinja.Mapping:
		return e.mapping(v)
	}
	switch converted := jinja.FromGo(v).(type) { // as a module may leave it inside a Dict
	case int64, jinja.BigInt, string, []any, *jinja.Dict:
		return e.Value(converted)
	}
	return e.Value(valueOr(jinja.String(v)))
}

// valueOr returns a value, or what stands for it if it cannot be read.
func valueOr[T any](v T, err error) any {
	if unknown, ok := errors.AsType[jinja.Unknown](err); ok {
		return unknown
	} else if err != nil {
		return jinja.Undefined{Reason: err.Error()}
	}
	return v
}

func (e *Encoder) values(all []any) *Encoder {
	e.Number(len(all))
	for _, v := range all {
		e.Value(v)
	}
	return e
}

func (e *Encoder) mapping(m jinja.Mapping) *Encoder {
	if d, ok := m.(*jinja.Dict); ok && d == nil {
		return e.Value(nil)
	}
	keys, err := m.Keys()
	if err != nil {
		return e.Value(valueOr(keys, err))
	}
	e.Number(tagDict).Number(len(keys))
	for _, key := range keys {
		e.Value(key).Value(valueOr(m.Get(key)))
	}
	return e
}

func (e *Encoder) place(p value.Place) *Encoder {
	return e.Text(p.File).Number(p.Line).Text(p.Base).Flags(p.Sealed, p.Extra, p.Config, p.Generated)
}

func (e *Encoder) node(n value.Node) *Encoder {
	e.place(n.Place).Number(int(n.Kind)).Number(int(n.Form)).Flags(n.Secret).traced(n.Text).Number(len(n.Items))
	for _, item := range n.Items {
		e.node(item)
	}
	e.Number(len(n.Pairs))
	for _, pair := range n.Pairs {
		e.place(pair.Place).Text(pair.Key).Number(int(pair.KeyKind)).Flags(pair.SecretKey).node(pair.Value)
	}
	return e
}

// Edits writes edits of a host's variables, which [Decoder.Changes] reads.
func (e *Encoder) Edits(all []vars.Edit) *Encoder {
	e.Number(len(all))
	for _, edit := range all {
		e.Number(int(edit.Kind)).Text(edit.Name).Value(edit.Value)
	}
	return e
}

// Changes writes the edits that functions make to a host's variables.
func (e *Encoder) Changes(all ...func(vars.State) vars.State) *Encoder {
	var edits []vars.Edit
	for _, change := range all {
		edits = vars.Record(edits, change)
	}
	return e.Edits(edits)
}

// Answer writes a value, or else an error.
func (e *Encoder) Answer(v any, err error) *Encoder {
	e.Flags(err != nil, errors.Is(err, fs.ErrNotExist))
	if err == nil {
		return e.Value(v)
	}
	var cause any
	if unknown, ok := errors.AsType[jinja.Unknown](err); ok {
		cause = unknown
	} else if undefined, ok := errors.AsType[jinja.Undefined](err); ok {
		cause = undefined
	}
	return e.traced(err.Error()).Value(cause)
}
