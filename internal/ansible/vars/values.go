package vars

import (
	"errors"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// located starts an error, which may be nil, with a place.
func located(at value.Place, err error) error {
	if err == nil {
		return nil
	}
	return at.Quoting(at.Errorf("%w", err))
}

// undefinedOr turns the error of using an undefined value into such a value, so that whoever
// reads it can still give a default.
func undefinedOr(got any, err error) (any, error) {
	if err != nil && !isUnknown(err) && errors.As(err, new(jinja.Undefined)) {
		return jinja.Undefined{Reason: err.Error()}, nil
	}
	return got, err
}

func isUnknown(err error) bool { return errors.As(err, new(jinja.Unknown)) }

func isMissing(v any) bool {
	u, ok := v.(jinja.Undefined)
	return ok && u.Reason == ""
}

func isOmit(v any) bool {
	_, ok := v.(jinja.Omit)
	return ok
}

func asText(v any) (string, bool) {
	if text, ok := v.(jinja.Text); ok {
		return string(text), true
	}
	text, ok := v.(string)
	return text, ok
}

// describe names the type of a value for a message.
func describe(v any) string {
	switch v.(type) {
	case nil:
		return "null"
	case bool:
		return "true or false"
	case int64, jinja.BigInt, float64:
		return "a number"
	case string, jinja.Text:
		return "text"
	case []any, jinja.Tuple:
		return "a list"
	case jinja.Mapping:
		return "a mapping"
	case jinja.Omit:
		return "omit"
	}
	return "a value of another type"
}
