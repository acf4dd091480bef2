package interp

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/big"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// A message between workers is its version, its kind, and then numbers, texts and values. JSON
// would lose the types of keys, and bytes that are not UTF-8.
const messageVersion = 1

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

// encoder writes a message.
type encoder struct {
	data []byte
	vars *vars.Run
}

func (r *Run) message(kind int) *encoder {
	return (&encoder{vars: r.vars}).number(messageVersion).number(kind)
}

func (e *encoder) number(n int) *encoder {
	e.data = binary.AppendUvarint(e.data, uint64(n))
	return e
}

func (e *encoder) flags(all ...bool) *encoder {
	bits := 0
	for i, set := range all {
		if set {
			bits |= 1 << i
		}
	}
	return e.number(bits)
}

func (e *encoder) text(text string) *encoder {
	e.data = append(e.number(len(text)).data, text...)
	return e
}

func (e *encoder) texts(all []string) *encoder {
	e.number(len(all))
	for _, text := range all {
		e.text(text)
	}
	return e
}

// traced writes a text with its origin, so that what a filter makes of a secret is masked on
// every worker.
func (e *encoder) traced(text string) *encoder {
	o := e.vars.Origin(text)
	e.text(text).flags(false, o.Authored, o.Ciphertext != "", len(o.Inferred) > 0).texts(o.Secrets)
	if o.Ciphertext != "" {
		e.text(o.Ciphertext)
	}
	if len(o.Inferred) > 0 {
		e.texts(o.Inferred)
	}
	return e
}

// value writes a final value or a node. A lazy mapping is evaluated.
func (e *encoder) value(v any) *encoder {
	switch v := v.(type) {
	case nil:
		return e.number(tagNull)
	case bool:
		if v {
			return e.number(tagTrue)
		}
		return e.number(tagFalse)
	case int64:
		e.data = binary.AppendVarint(e.number(tagInteger).data, v)
		return e
	case jinja.BigInt:
		return e.number(tagBigInt).text(v.Int().Text(16))
	case jinja.Deferred:
		return e.value(valueOr(v.Value()))
	case float64:
		e.data = binary.AppendUvarint(e.number(tagFloat).data, math.Float64bits(v))
		return e
	case string:
		return e.number(tagString).traced(v)
	case jinja.Text:
		return e.number(tagText).traced(string(v))
	case []any:
		return e.number(tagList).values(v)
	case jinja.Tuple:
		return e.number(tagTuple).values(v)
	case jinja.Omit:
		return e.number(tagOmit)
	case jinja.Undefined:
		return e.number(tagUndefined).text(v.Reason)
	case jinja.Unknown:
		return e.number(tagUnknown).text(v.Cause)
	case value.Node:
		return e.number(tagNode).node(v)
	case *partialResult:
		return e.number(tagPartial).text(v.cause).value(v.Dict)
	case jinja.Mapping:
		return e.mapping(v)
	}
	switch converted := jinja.FromGo(v).(type) { // as a module may leave it inside a Dict
	case int64, jinja.BigInt, string, []any, *jinja.Dict:
		return e.value(converted)
	}
	return e.value(valueOr(jinja.String(v)))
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

func (e *encoder) values(all []any) *encoder {
	e.number(len(all))
	for _, v := range all {
		e.value(v)
	}
	return e
}

func (e *encoder) mapping(m jinja.Mapping) *encoder {
	if d, ok := m.(*jinja.Dict); ok && d == nil {
		return e.value(nil)
	}
	keys, err := m.Keys()
	if err != nil {
		return e.value(valueOr(keys, err))
	}
	e.number(tagDict).number(len(keys))
	for _, key := range keys {
		e.value(key).value(valueOr(m.Get(key)))
	}
	return e
}

func (e *encoder) place(p value.Place) *encoder {
	return e.text(p.File).number(p.Line).text(p.Base).flags(p.Sealed, p.Extra, p.Config, p.Generated)
}

func (e *encoder) node(n value.Node) *encoder {
	e.place(n.Place).number(int(n.Kind)).number(int(n.Form)).flags(n.Secret).traced(n.Text).number(len(n.Items))
	for _, item := range n.Items {
		e.node(item)
	}
	e.number(len(n.Pairs))
	for _, pair := range n.Pairs {
		e.place(pair.Place).text(pair.Key).number(int(pair.KeyKind)).flags(pair.SecretKey).node(pair.Value)
	}
	return e
}

func (e *encoder) edits(all []vars.Edit) *encoder {
	e.number(len(all))
	for _, edit := range all {
		e.number(int(edit.Kind)).text(edit.Name).value(edit.Value)
	}
	return e
}

func (e *encoder) varChanges(all ...varChange) *encoder {
	var edits []vars.Edit
	for _, change := range all {
		edits = vars.Record(edits, change)
	}
	return e.edits(edits)
}

// decoder reads a message. After an error, it returns zero values.
type decoder struct {
	data []byte
	vars *vars.Run
	err  error
}

var errDamaged = errors.New("a message from another worker is damaged")

// open returns a message's kind, and a decoder for the rest.
func (r *Run) open(message []byte) (kind int, _ *decoder) {
	d := &decoder{data: message, vars: r.vars}
	if version := d.number(); version != messageVersion {
		d.fail(fmt.Errorf("a message from another worker has version %d, not %d; run the same release of hrun on all workers", version, messageVersion))
	}
	return d.number(), d
}

func (d *decoder) fail(err error) {
	d.data = nil
	if d.err == nil {
		d.err = err
	}
}

func (d *decoder) unsigned() uint64 {
	n, size := binary.Uvarint(d.data)
	if size <= 0 {
		d.fail(errDamaged)
		return 0
	}
	d.data = d.data[size:]
	return n
}

func (d *decoder) number() int { return int(d.unsigned()) }

// count reads the number of items that follow, each of at least a byte.
func (d *decoder) count() int {
	n := d.unsigned()
	if n > uint64(len(d.data)) {
		d.fail(errDamaged)
		return 0
	}
	return int(n)
}

func (d *decoder) flags(all ...*bool) {
	bits := d.number()
	for i, flag := range all {
		*flag = bits&(1<<i) != 0
	}
}

func (d *decoder) text() string {
	n := d.count()
	text := string(d.data[:n])
	d.data = d.data[n:]
	return text
}

func (d *decoder) texts() (all []string) {
	for range d.count() {
		all = append(all, d.text())
	}
	return all
}

func (d *decoder) traced() string {
	text := d.text()
	o := vars.Origin{}
	var retired, encrypted, inferred bool // older journals may have the first set
	d.flags(&retired, &o.Authored, &encrypted, &inferred)
	o.Secrets = d.texts()
	if encrypted {
		o.Ciphertext = d.text()
	}
	if inferred {
		o.Inferred = d.texts()
	}
	return d.vars.Adopt(text, o)
}

func (d *decoder) value() any {
	switch d.number() {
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
		if i, ok := new(big.Int).SetString(d.text(), 16); ok {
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
		return &partialResult{cause: d.text(), Dict: d.dict()}
	case tagOmit:
		return jinja.Omit{}
	case tagUndefined:
		return jinja.Undefined{Reason: d.text()}
	case tagUnknown:
		return jinja.Unknown{Cause: d.text()}
	case tagNode:
		return d.node()
	}
	d.fail(errDamaged)
	return nil
}

func (d *decoder) values() []any {
	all := make([]any, d.count())
	for i := range all {
		all[i] = d.value()
	}
	return all
}

func (d *decoder) dict() *jinja.Dict {
	if d.number() != tagDict {
		d.fail(errDamaged)
	}
	return d.pairs()
}

func (d *decoder) pairs() *jinja.Dict {
	all := &jinja.Dict{}
	for range d.count() {
		switch key := d.value(); key.(type) {
		case nil, bool, int64, jinja.BigInt, float64, string, jinja.Text:
			all.Set(key, d.value())
		default:
			d.fail(errDamaged)
		}
	}
	return all
}

func (d *decoder) place() value.Place {
	p := value.Place{File: d.text(), Line: d.number(), Base: d.text()}
	d.flags(&p.Sealed, &p.Extra, &p.Config, &p.Generated)
	return p
}

func (d *decoder) node() value.Node {
	n := value.Node{Place: d.place(), Kind: value.Kind(d.number()), Form: value.Form(d.number())}
	d.flags(&n.Secret)
	n.Text = d.traced()
	for range d.count() {
		n.Items = append(n.Items, d.node())
	}
	for range d.count() {
		pair := value.Entry{Place: d.place(), Key: d.text(), KeyKind: value.Kind(d.number())}
		d.flags(&pair.SecretKey)
		pair.Value = d.node()
		n.Pairs = append(n.Pairs, pair)
	}
	return n
}

func (d *decoder) varChanges() (all []varChange) {
	for range d.count() {
		change, err := vars.Edit{Kind: vars.EditKind(d.number()), Name: d.text(), Value: d.value()}.Change()
		if err != nil {
			d.fail(errDamaged)
			return nil
		}
		all = append(all, change)
	}
	return all
}
