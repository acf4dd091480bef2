package lookup

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// maxItems limits the lists that a few terms can multiply into.
const maxItems = 1_000_000

var errTooMany = fmt.Errorf("the result would have more than %d items", maxItems)

// spread replaces each list by its items.
func spread(terms []any) []any {
	all := []any{}
	for _, term := range terms {
		all = append(all, listed(term)...)
	}
	return all
}

// listed takes anything but a list as a list of one.
func listed(v any) []any {
	if all, ok := jinja.List(v); ok {
		return all
	}
	return []any{v}
}

func indexed(terms []any) []any {
	all := spread(terms)
	for i, item := range all {
		all[i] = []any{int64(i), item}
	}
	return all
}

func flattened(terms []any) (all []any) {
	for _, term := range terms {
		if inner, ok := jinja.List(term); ok {
			all = append(all, flattened(inner)...)
		} else if term == "None" || term == "null" { // Ansible drops the rest of the list too
			break
		} else {
			all = append(all, term)
		}
	}
	return all
}

func randomChoice(terms []any) []any {
	if len(terms) == 0 {
		return nil
	}
	return []any{terms[rand.N(len(terms))]}
}

func dict(_ Context, terms []any, _ *options) (all []any, err error) {
	for _, term := range terms {
		d, err := entries(term)
		if errors.Is(err, errNoMapping) {
			return nil, fmt.Errorf("it expects a dictionary, not a value of type %s", jinja.TypeName(term))
		}
		if err != nil {
			return nil, err
		}
		for key, v := range d.All {
			all = append(all, jinja.DictOf("key", key, "value", v))
		}
	}
	return all, nil
}

var errNoLists = errors.New("expected at least one list")

func nested(_ Context, terms []any, _ *options) ([]any, error) {
	if len(terms) == 0 {
		return nil, errNoLists
	}
	rows := []any{[]any{}}
	for _, term := range terms {
		if len(rows)*len(listed(term)) > maxItems {
			return nil, errTooMany
		}
		var longer []any
		for _, row := range rows {
			for _, item := range listed(term) {
				longer = append(longer, spread([]any{row, item}))
			}
		}
		rows = longer
	}
	return rows, nil
}

func together(_ Context, terms []any, _ *options) (rows []any, err error) {
	if len(terms) == 0 {
		return nil, errNoLists
	}
	for i := 0; slices.ContainsFunc(terms, func(term any) bool { return i < len(listed(term)) }); i++ {
		row := make([]any, len(terms))
		for j, term := range terms {
			if column := listed(term); i < len(column) {
				row[j] = column[i]
			}
		}
		rows = append(rows, spread(row))
	}
	return rows, nil
}

func subelements(_ Context, terms []any, o *options) (pairs []any, err error) {
	if len(terms) < 2 || len(terms) > 3 {
		return nil, errors.New("it takes two or three terms: the items, a key, and options such as skip_missing")
	}
	path, err := asText(terms[1])
	if first := jinja.TypeName(terms[0]); err != nil || jinja.TypeName(terms[1]) != "str" || !slices.Contains([]string{"list", "tuple", "dict", "str"}, first) {
		return nil, errors.New("it takes a list or a mapping first, and then the name of a key")
	}
	if len(terms) == 3 {
		flags, err := entries(terms[2])
		if err != nil {
			return nil, fmt.Errorf("the options: %w", err)
		}
		o.given["skip_missing"], _ = flags.Lookup("skip_missing")
	}
	elements, isList := jinja.List(terms[0])
	if !isList {
		d, err := entries(terms[0])
		if err != nil || isSkipped(d) {
			return nil, err
		}
		for _, element := range d.All {
			elements = append(elements, element)
		}
	}
	for _, element := range elements {
		d, err := entries(element)
		if err != nil {
			return nil, err
		}
		if isSkipped(d) {
			continue
		}
		rest, inner, err := detach(d, strings.Split(path, "."))
		if err != nil && !(errors.Is(err, errNoKey) && o.flag("skip_missing", false)) {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		for _, item := range inner {
			pairs = append(pairs, []any{rest, item})
		}
	}
	return pairs, nil
}

// isSkipped recognizes the result of a task that did not run.
func isSkipped(d *jinja.Dict) bool {
	skipped, _ := d.Lookup("skipped")
	return skipped == true
}

var errNoKey = errors.New("an item lacks this key; skip_missing leaves such items out")

// detach returns a mapping without the list at a path, and that list.
func detach(d *jinja.Dict, path []string) (rest *jinja.Dict, list []any, err error) {
	rest, err = &jinja.Dict{}, errNoKey
	for key, v := range d.All {
		_, isMapping := v.(jinja.Mapping)
		switch all, isList := jinja.List(v); {
		case key != path[0]:
			rest.Set(key, v)
		case unusable(v) != nil:
			return nil, nil, unusable(v)
		case len(path) == 1 && !isList:
			return nil, nil, errors.New("the value under the key is not a list")
		case len(path) == 1:
			list, err = all, nil
		case isMapping:
			var inner *jinja.Dict
			if inner, err = entries(v); err == nil {
				inner, list, err = detach(inner, path[1:])
			}
			rest.Set(key, inner)
		default:
			err = fmt.Errorf("the value under %s is not a dictionary: %w", path[0], errNoKey)
		}
	}
	return rest, list, err
}

var shortSequence = lazyregexp.New(`^(?:(\w+)-)?(\w+)(?:/(-?\w+))?(?::(.+))?$`)

func sequence(c Context, terms []any, o *options) ([]any, error) {
	if len(terms) == 0 && len(o.given) > 0 {
		terms = []any{""}
	}
	return eachText(numbers)(c, terms, o)
}

func numbers(c Context, term string, o *options) (all []any, err error) {
	if m := shortSequence().FindStringSubmatch(term); m != nil {
		for i, name := range []string{"start", "end", "stride", "format"} {
			if m[i+1] != "" {
				o.given[name] = m[i+1]
			}
		}
	} else if rest, unknown := o.parse(term, "start end count stride format"); unknown != "" {
		return nil, fmt.Errorf("unrecognized arguments to with_sequence: %s; use start, end, count, stride and format", unknown)
	} else if rest != "" {
		return nil, errors.New("expected start=, end=, count=, stride= and format=")
	}
	start, end, count, stride := o.integer("start", 1), o.integer("end", 0), o.integer("count", 0), o.integer("stride", 1)
	switch hasEnd := o.given["end"] != nil; {
	case hasEnd == (o.given["count"] != nil):
		return nil, errors.New("give either count or end")
	case stride == 0:
		return nil, nil
	case count < 0 || hasEnd && start != end && (end < start) != (stride < 0):
		return nil, errors.New("the stride must be negative to count down, and positive to count up")
	case hasEnd: // the distance may need all 64 bits
		steps := (uint64(max(start, end)) - uint64(min(start, end))) / uint64(max(stride, -stride))
		count = int64(min(steps, maxItems)) + 1
	}
	if count > maxItems {
		return nil, errTooMany
	}
	apply, err := jinja.ParseExpression("format % number", jinja.Syntax{})
	budget := &jinja.Budget{Context: c.Context()}
	for i := int64(0); err == nil && i < count; i++ {
		var text any
		text, err = jinja.Environment{Budget: budget, Variables: jinja.DictOf("format", o.text("format", "%d"), "number", start+i*stride)}.Value(apply)
		all = append(all, text)
	}
	return all, err
}
