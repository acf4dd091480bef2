// Package errlist takes lists of errors apart, so that each can have a line of its own.
package errlist

import (
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/hashicorp/go-multierror"
)

// Elements returns the elements of a [*multierror.Error] or of the result of [errors.Join].
// It returns nil for any other error, even one with several causes: that has a message of
// its own.
func Elements(err error) []error {
	switch e := err.(type) {
	case *multierror.Error:
		return e.Errors
	case interface{ Unwrap() []error }:
		if reflect.TypeOf(err) == reflect.TypeOf(errors.Join(errors.ErrUnsupported, errors.ErrUnsupported)) {
			return e.Unwrap()
		}
	}
	return nil
}

// Prefixed returns the elements of a [*multierror.Error] that err wraps with a prefix, such
// as "recipe hapx: ", each with that prefix. It returns nil if there is no such list, or if err
// rewords it, since that may mask a secret.
func Prefixed(err error) (parts []error) {
	list, ok := errors.AsType[*multierror.Error](err)
	if !ok {
		return nil
	}
	prefix, ok := strings.CutSuffix(err.Error(), list.Error()) // fmt.Errorf keeps it nowhere else
	if !ok {
		return nil
	}
	for _, part := range list.Errors {
		parts = append(parts, fmt.Errorf("%s%w", prefix, part))
	}
	return parts
}
