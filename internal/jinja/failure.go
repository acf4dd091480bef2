package jinja

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/text/spelling"
)

// failure carries an error up the stack to [try], as in text/template.
type failure struct{ err error }

// failf returns a failure to panic with.
func failf(format string, args ...any) failure { return failure{fmt.Errorf(format, args...)} }

// lackf is like failf for what Jinja or Ansible can do, and this package cannot.
func lackf(format string, args ...any) failure { return failure{unmet.Errorf(format, args...)} }

// mismatch is the error for a value of the wrong type.
type mismatch struct{ error }

func mismatchf(format string, args ...any) failure {
	return failure{mismatch{fmt.Errorf(format, args...)}}
}

func check(err error) {
	if err != nil {
		panic(failure{err})
	}
}

// try returns the error with which f fails.
func try(f func()) (err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case failure:
			err = r.err
		default:
			panic(r)
		}
	}()
	f()
	return nil
}

func isUndefined(err error) bool {
	return errors.As(err, new(Undefined)) && !errors.As(err, new(Unknown))
}

// callError is the error of a filter, a test, a function or a method.
type callError struct {
	what string
	err  error
}

func (c callError) Error() string { return c.what + ": " + c.err.Error() }
func (c callError) Unwrap() error { return c.err }

// explain prefixes the error with which f fails, unless that is about an undefined value.
func explain(what string, f func() any) (value any) {
	err := try(func() { value = f() })
	if err != nil && !isUndefined(err) {
		err = callError{what, err}
	}
	check(err)
	return value
}

// suggest adds the nearest name to the error about a variable that is not set.
func (e *evaluation) suggest(err error) error {
	u, _ := err.(Undefined)
	if u.variable == "" || e.env.NoSuggestions {
		return err
	}
	var names []string
	for s := e.missedIn; s != nil; s = s.outer {
		for _, b := range s.bindings {
			names = append(names, b.name)
		}
	}
	if e.env.Variables != nil {
		keys, _ := e.env.Variables.Keys() // not all mappings can list them
		for _, key := range keys {
			if name, ok := key.(string); ok {
				names = append(names, name)
			}
		}
	}
	if e.missedIn != nil && e.missedIn.frame.isolated && slices.Contains(names, u.variable) {
		return fmt.Errorf(`%w here; import or include this template "with context"`, err)
	}
	names = slices.DeleteFunc(names, func(name string) bool {
		return 3*max(len(name)-len(u.variable), len(u.variable)-len(name)) > max(len(u.variable), 3)
	})
	return fmt.Errorf("%w%s", err, spelling.Suggestion(spelling.Nearest(u.variable, names)))
}

// warn reports something at the current line.
func (e *evaluation) warn(format string, args ...any) {
	if e.env.Warn != nil {
		e.env.Warn(e.template.errorAt(e.line, fmt.Errorf(format, args...)).Error())
	}
}
