package files

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// TemplateError reports an invalid template, or a reference to missing data.
type TemplateError struct {
	File   string // as passed by the caller
	Line   int    // 1-based; 0 if unknown
	Column int    // 1-based, in bytes; 0 if unknown
	At     string // the failing expression, e.g. ".Name"; may be empty
	Err    error  // the underlying text/template error
	cause  string
}

func (e *TemplateError) Error() string {
	at := e.File
	if e.Line > 0 {
		at += fmt.Sprintf(":%d", e.Line)
	}
	if e.Column > 0 {
		at += fmt.Sprintf(":%d", e.Column)
	}
	if e.At != "" {
		at += ": {{" + e.At + "}}"
	}
	return at + ": " + e.cause
}

// Unwrap returns the error of text/template.
func (e *TemplateError) Unwrap() error { return e.Err }

// place matches the prefix of text/template errors: "NAME:LINE: " when parsing,
// and `NAME:LINE:COLUMN: executing "NAME" at <.Field>: ` when executing. The
// column is 0-based.
var place = lazyregexp.New(`(?s)^template: (.+?):(\d+)(?::(\d+))?: (?:executing "(?:[^"\\]|\\.)*" at <(.*?)>: )?(.*)$`)

func templateError(file string, err error) *TemplateError {
	e := &TemplateError{File: file, Err: err, cause: strings.TrimPrefix(err.Error(), "template: ")}
	m := place().FindStringSubmatch(err.Error())
	if m == nil {
		return e
	}
	e.File, e.At, e.cause = m[1], strings.TrimSuffix(strings.TrimPrefix(m[4], "{{"), "}}"), m[5]
	e.Line, _ = strconv.Atoi(m[2]) // the pattern matches only digits
	if m[3] != "" {
		column, _ := strconv.Atoi(m[3])
		e.Column = column + 1
	}
	return e
}
