package lookup

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// options are the named arguments of a lookup. As in Ansible, unknown ones are ignored, and
// none means the default. The first that cannot be read sets err.
type options struct {
	given map[string]any
	err   error
}

func newOptions(d *jinja.Dict) *options {
	o := &options{given: map[string]any{}}
	for name, v := range d.All {
		if _, omitted := v.(jinja.Omit); !omitted {
			o.given[fmt.Sprint(name)] = v
		}
	}
	return o
}

var assignment = lazyregexp.New(`(?:^|\s+)(\w+)=`)

// parse takes options of these names from a term such as "key file=a.ini", and returns the
// text before them and the first name that is not among them.
func (o *options) parse(term string, names string) (key, unknown string) {
	var known [][]int
	quoted := 0 // where the last value in quotes ends
	for _, at := range assignment().FindAllStringSubmatchIndex(term, -1) {
		name, rest := term[at[2]:at[3]], term[at[1]:]
		switch {
		case at[0] < quoted:
		case !slices.Contains(strings.Fields(names), name):
			unknown = cmp.Or(unknown, name)
		default:
			known = append(known, at)
			if rest != "" && (rest[0] == '"' || rest[0] == '\'') {
				quoted = at[1] + 1 + strings.IndexByte(rest[1:], rest[0])
			}
		}
	}
	for _, at := range slices.Backward(known) {
		o.given[term[at[2]:at[3]]], term = value.Unquote(strings.Trim(term[at[1]:], " \n")), term[:at[0]]
	}
	return value.Unquote(strings.Trim(term, " \n")), unknown
}

// key is like parse, but fails for an unknown name or an empty key.
func (o *options) key(term string, names string) (string, error) {
	key, unknown := o.parse(term, names)
	switch {
	case unknown != "":
		return "", fmt.Errorf("%s is not a valid option; use %s", unknown, strings.ReplaceAll(names, " ", ", "))
	case key == "":
		return "", errNoSearchKey
	}
	return key, nil
}

var errNoSearchKey = errors.New("the key to look for is missing; it comes before the options")

func (o *options) fail(err error) {
	if o.err == nil {
		o.err = err
	}
}

func (o *options) text(name, fallback string) string {
	if o.given[name] == nil {
		return fallback
	}
	text, err := asText(o.given[name])
	if err != nil {
		o.fail(fmt.Errorf("%s: %w", name, err))
	}
	return text
}

func (o *options) flag(name string, fallback bool) bool {
	b, ok := value.ParseBool(o.text(name, strconv.FormatBool(fallback)))
	if !ok {
		o.fail(fmt.Errorf("%s has an invalid value: expected true or false", name))
	}
	return b
}

func (o *options) integer(name string, fallback int64) int64 {
	i, err := strconv.ParseInt(o.text(name, strconv.FormatInt(fallback, 10)), 0, 64)
	if err != nil {
		o.fail(fmt.Errorf("%s has an invalid value: expected an integer", name))
	}
	return i
}

// unusable returns the error of using a value that is undefined or unknown.
func unusable(v any) error {
	switch v := v.(type) {
	case jinja.Undefined:
		return v
	case jinja.Unknown:
		return v
	}
	return nil
}

func asText(v any) (string, error) {
	if err := unusable(v); err != nil {
		return "", err
	}
	switch v.(type) {
	case jinja.Placeholder:
	case nil, []any, jinja.Tuple, jinja.Mapping:
		return "", errors.New("expected text")
	}
	return jinja.String(v)
}

// entries returns a copy of a mapping, with its values computed.
func entries(v any) (*jinja.Dict, error) {
	if text, ok := v.(string); ok { // before Ansible 2.19, a template's result was converted
		v, _ = jinja.Literal(text)
	}
	m, ok := v.(jinja.Mapping)
	if !ok {
		return nil, cmp.Or(unusable(v), errNoMapping)
	}
	d := &jinja.Dict{}
	keys, err := m.Keys()
	for i := 0; err == nil && i < len(keys); i++ {
		v, err = m.Get(keys[i])
		d.Set(keys[i], v)
	}
	return d, err
}

var errNoMapping = errors.New("expected a mapping")

func listOf(all []string) []any { return jinja.FromGo(all).([]any) }

func isUndefined(err error) bool { return errors.As(err, new(jinja.Undefined)) }
