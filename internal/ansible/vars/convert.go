package vars

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// scalar returns the value of a node that is not a collection.
func (v *View) scalar(n value.Node, of naming) (any, error) {
	got, err := v.anyScalar(n, of)
	if s := v.run.analysis; s != nil && s.watched != nil && of.evidence == secret.Named {
		v.Conceal(got)
	}
	return got, err
}

func (v *View) anyScalar(n value.Node, of naming) (any, error) {
	if text, encrypted := n.Ciphertext(); encrypted {
		if v.root.scope.NoVault {
			return nil, jinja.Unknown{Cause: vaultPassword}
		}
		plain, err := v.run.resolver.Vaulted(text)
		if err != nil {
			return nil, of.explain(n.Place, fmt.Errorf("undecryptable variable: %w", err))
		}
		v.run.secrets.add(plain)
		v.run.decrypted.add(plain, true)
		if of.clear {
			return plain, nil
		}
		return v.run.vaulted.Mark(plain, text), nil
	}
	sealed := of.name != "" && n.IsSealed(of.name)
	if isTemplate(n) && !of.final {
		got, err := v.template(n)
		if err == nil {
			v.notePrinted(of.name, n.Text, got)
		}
		if text, ok := asText(got); ok && sealed && !isWhole(n.Text) {
			v.run.secrets.add(text)
		}
		if err != nil && !isUnknown(err) && !isWhole(n.Text) && (sealed || of.secret()) && !errors.As(err, new(jinja.Undefined)) {
			err = errors.New("its template cannot be evaluated (not shown because it may be secret); if the braces are literal, tag it !unsafe")
		}
		return got, of.explain(n.Place, err)
	}
	if n.Kind == value.Verbatim {
		v.read.data = true
	}
	if v.vouches && !of.final {
		v.vouchLiteral(n)
	}
	if sealed && n.Kind > value.Boolean || n.Secret {
		v.run.secrets.add(n.Text)
	}
	return typed(n)
}

// explain starts an error, which may be nil, with a place and the name of the variable.
func (n naming) explain(at value.Place, err error) error {
	if err != nil && n.name != "" {
		err = fmt.Errorf("%s%s: %w", n.name, n.key, err)
	}
	return located(at, err)
}

// typed returns a scalar with the type that it has in Ansible. Dates remain text.
func typed(n value.Node) (any, error) {
	if err := pending(n); err != nil {
		return nil, err
	}
	if n.Form == value.Sexagesimal {
		return sexagesimal(n.Text), nil
	}
	got, err := n.Python()
	if err == nil {
		return got, nil
	}
	digits := strings.ToLower(n.Digits())
	if strings.HasSuffix(digits, ".inf") || digits == ".nan" {
		return strconv.ParseFloat(strings.Replace(digits, ".", "", 1), 64)
	}
	return digits, nil
}

// sexagesimal reads a number in base 60, such as 1:30.
func sexagesimal(text string) any {
	sum := 0.0
	for part := range strings.SplitSeq(strings.TrimLeft(strings.ReplaceAll(text, "_", ""), "+-"), ":") {
		digit, _ := strconv.ParseFloat(part, 64)
		sum = sum*60 + digit
	}
	if text[0] == '-' {
		sum = -sum
	}
	if strings.Contains(text, ".") || math.Abs(sum) > 1<<53 {
		return sum
	}
	return int64(sum)
}

// pending returns the error for a node that stands for an unknown value, or nil.
func pending(n value.Node) error {
	if n.Form == value.Pending {
		return jinja.Unknown{Cause: n.Text}
	}
	return nil
}

// argument evaluates all of a node that is not a variable's, and its keys if asked to.
func (v *View) argument(n value.Node, how finishing, keys bool) (any, error) {
	n = n.Typed()
	if _, encrypted := n.Ciphertext(); encrypted || n.Kind < value.List {
		got, err := v.scalar(n, naming{})
		if err == nil {
			got, err = v.finish(got, how)
			err = located(n.Place, err)
		}
		if how.keepUndefined {
			return undefinedOr(got, err)
		}
		return got, err
	}
	if n.Kind == value.List {
		list := make([]any, 0, len(n.Items))
		for _, item := range n.Items {
			got, err := v.argument(item, how, false)
			if err != nil {
				return nil, err
			}
			if how.keeps(got) {
				list = append(list, got)
			}
		}
		return list, nil
	}
	all := &jinja.Dict{}
	for _, e := range n.Pairs {
		got, err := v.argument(e.Value, how, false)
		key, written := e.PythonKey(), value.Node{Place: e.Place, Kind: value.Text, Text: e.Key}
		if err == nil && keys && n.Form != value.Computed && e.KeyKind != value.Verbatim && isTemplate(written) {
			if key, err = v.Value(written); err == nil && !isInteger(key) {
				key, err = textOf(key)
			}
		}
		if err != nil {
			return nil, err
		}
		if name, ok := key.(string); ok && keys {
			v.keepPrinted(name, e.Value, got)
		}
		if how.keeps(got) {
			all.Set(key, got)
		}
	}
	return all, nil
}

func isInteger(v any) bool {
	switch v.(type) {
	case int64, jinja.BigInt:
		return true
	}
	return false
}

// textOf prints a value. Null and omit are "".
func textOf(v any) (string, error) {
	if v == nil || isOmit(v) {
		return "", nil
	}
	return jinja.String(v)
}

// finishing says what may remain in a final value.
type finishing struct {
	keepOmit, keepUndefined bool

	// onDemand, if set, leaves each part that fails or has effects as a [bridge.Lazy], and also the
	// variables of hosts, of which a plugin rarely needs more than a few.
	onDemand *pluginInputs

	budget *jinja.Budget // parts that are shared can grow exponentially
	depth  int
}

func (f finishing) keeps(v any) bool { return f.keepOmit || !isOmit(v) }

// finish evaluates what is lazy in a value, so that it no longer depends on the view.
func (v *View) finish(got any, how finishing) (any, error) {
	switch got.(type) {
	case nil, bool, int64, float64, string:
		return got, nil
	}
	how.budget = &jinja.Budget{Context: v.run.options.Context}
	return how.finish(got)
}

func (f finishing) finish(v any) (any, error) {
	f.depth++
	if f.depth > value.MaxDepth {
		return nil, value.ErrDepth
	}
	if err := f.budget.Spend(0); err != nil {
		return nil, err
	}
	if f.onDemand != nil {
		return f.finishOnDemand(v)
	}
	switch v := v.(type) {
	case jinja.Unknown:
		return nil, v
	case jinja.Deferred:
		item, err := v.Value()
		if err != nil {
			return nil, err
		}
		return f.finish(item)
	case jinja.Undefined:
		if !f.keepUndefined {
			return nil, v
		}
	case jinja.Mapping:
		if d, ok := v.(*jinja.Dict); ok {
			return f.finishDict(d)
		}
		keys, err := v.Keys()
		if err != nil {
			return nil, err
		}
		all := &jinja.Dict{}
		for _, key := range keys {
			item, err := v.Get(key)
			if _, host := v.(variables); host && err == nil && isUndefined(item) {
				continue // a variable that only makes sense in some play
			}
			if err == nil {
				item, err = f.finish(item)
			}
			if err != nil {
				return nil, err
			}
			if f.keeps(item) {
				all.Set(key, item)
			}
		}
		return all, nil
	}
	items, ok := jinja.List(v)
	if !ok {
		return v, nil
	}
	list, err := f.finishEach(items, f.keeps)
	if err != nil {
		return nil, err
	}
	return list, nil
}

// finishEach returns the final values of those items that are to be kept.
func (f finishing) finishEach(items []any, keep func(any) bool) ([]any, error) {
	list, scalars := make([]any, 0, len(items)), 0
	for _, item := range items {
		switch item.(type) {
		case nil, bool, int64, float64, string:
			if f.depth < value.MaxDepth {
				list, scalars = append(list, item), scalars+1
				continue
			}
		}
		item, err := f.finish(item)
		if err != nil {
			return nil, err
		}
		if keep(item) {
			list = append(list, item)
		}
	}
	return list, f.budget.SpendEach(scalars)
}

// finishDict is finish for a mapping whose keys need not be hashed again.
func (f finishing) finishDict(d *jinja.Dict) (any, error) {
	dropped := false
	values, err := f.finishEach(d.Values(), func(item any) bool {
		dropped = dropped || !f.keeps(item)
		return true
	})
	if err != nil {
		return nil, err
	}
	d = d.WithValues(values)
	if !dropped {
		return d, nil
	}
	kept := &jinja.Dict{}
	for key, item := range d.All {
		if f.keeps(item) {
			kept.Set(key, item)
		}
	}
	return kept, nil
}

func isUndefined(v any) bool {
	_, ok := v.(jinja.Undefined)
	return ok
}

// Written returns a final value as a node that is never evaluated, for a [Scope].
func Written(v any) value.Node {
	switch v := v.(type) {
	case nil:
		return value.Node{}
	case jinja.Omit:
		return value.Node{Form: value.Omitted}
	case jinja.Unknown:
		return value.Node{Form: value.Pending, Text: v.Cause}
	case bool:
		return value.Node{Kind: value.Boolean, Text: strconv.FormatBool(v)}
	case int, int64, float64:
		n, _ := value.FromGo(v)
		return n
	case jinja.BigInt:
		return value.Node{Kind: value.Number, Text: v.String()}
	case jinja.Text:
		return value.Node{Kind: value.Verbatim, Form: value.FinalText, Text: string(v)}
	case jinja.Mapping:
		return writtenMapping(v)
	}
	if items, ok := jinja.List(jinja.FromGo(v)); ok {
		n := value.Node{Kind: value.List, Items: make([]value.Node, len(items))}
		for i, item := range items {
			n.Items[i] = Written(item)
		}
		return n
	}
	text, _ := jinja.String(v)
	return value.Node{Kind: value.Verbatim, Text: text}
}

func writtenMapping(m jinja.Mapping) value.Node {
	n := value.Node{Kind: value.Mapping, Form: value.Computed}
	var unknown jinja.Unknown
	keys, err := m.Keys()
	if errors.As(err, &unknown) {
		return Written(unknown)
	}
	for _, key := range keys {
		item, err := m.Get(key)
		if errors.As(err, &unknown) {
			item = unknown
		}
		k := Written(key)
		n.Pairs = append(n.Pairs, value.Entry{Key: k.Text, KeyKind: k.Kind, Value: Written(item)})
	}
	return n
}
