package fault

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/diag/errlist"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Portable is an error as plain data, for another process. It is stored, so the names of
// its fields and of the kinds never change, and a kind only gains fields at its end.
type Portable struct {
	Kind   string // empty for a cause that is nil
	Fields []string
	Causes []Portable
}

// Pack returns the portable form of err, or nil for nil. An error of a type that the runner
// and the command do not look for keeps its text, its causes and its hint for the audience.
// The causes of a masked error keep their types, but of their texts only those that the
// masked message shows. A [tasks.Change] keeps what [Masked] keeps.
func Pack(err error, a Audience) *Portable {
	if err == nil {
		return nil
	}
	p := coder{audience: a}.pack(err)
	return &p
}

// Unpack returns the error, or nil for a nil receiver.
func (p *Portable) Unpack() error {
	if p == nil || p.Kind == "" {
		return nil
	}
	for _, k := range kinds() {
		if k.name == p.Kind {
			return k.read(&coder{Portable: *p, reading: true})
		}
	}
	if sentinel := sentinels()[p.Kind]; sentinel != nil {
		return sentinel
	}
	return errors.New("an error that this version of hrun does not know: " + p.Kind)
}

// kinds lists the fields of each type once, for both directions.
func kinds() []kind {
	return []kind{
		kindOf("task", func(e *TaskError, c *coder) { c.name(&e.Host).text(&e.Stage, &e.Task).cause(&e.Err) }),
		kindOf("script", func(e *ScriptError, c *coder) { c.name(&e.What).text(&e.Stdout, &e.Stderr).number(&e.Status) }),
		kindOf("refused", func(e *RefusedError, c *coder) { c.cause(&e.Err) }),
		kindOf("changed-file", func(e *ChangedFileError, c *coder) { c.text(&e.Path) }),
		kindOf("upload", func(e *UploadError, c *coder) { c.text(&e.What).cause(&e.Err) }),
		kindOf("unstable", func(*UnstableError, *coder) {}),
		kindOf("fact", func(e *FactError, c *coder) { c.name(&e.Host).cause(&e.Err) }),
		kindOf("drift", func(e *DriftError, c *coder) { c.text(&e.Stdout, &e.Stderr).change(&e.Left) }),
		kindOf("different", func(e *DifferentError, c *coder) { c.flag(&e.Owed).flag(&e.rolling).change(&e.Change) }),
		kindOf("host", func(e *HostError, c *coder) { c.name(&e.Host).text(&e.Task).flag(&e.Lost).cause(&e.Err) }),
		kindOf("locked", func(e *LockedError, c *coder) { c.name(&e.Host, &e.groups).text(&e.Holder).flag(&e.Lost) }),
		kindOf("stopped", func(e *StoppedError, c *coder) { c.name(&e.Host, &e.Locked).text(&e.Stage) }),
		kindOf("not-created", func(e *NotCreatedError, c *coder) { c.name(&e.Host).text(&e.Stage).flag(&e.Failed) }),
		kindOf("panic", func(e *PanicError, c *coder) { c.text(&e.Value, &e.Stack) }),
		kindOf("reboot", func(e *RebootError, c *coder) { c.name((*string)(&e.Outcome)).number(&e.Within).cause(&e.Err) }),
		kindOf("timeout", func(e *TimeoutError, c *coder) { c.name(&e.What).text(&e.Line).number(&e.Limit).flag(&e.Running) }),
		kindOf("slow", func(e *slowError, c *coder) { c.number(&e.within) }),
		kindOf("silent", func(e *SilentError, c *coder) { c.number(&e.Within) }),
		kindOf("stalled", func(e *StalledError, c *coder) { c.number(&e.Within).text(&e.Doing) }),
		kindOf("canceled", func(e *CanceledError, c *coder) { c.cause(&e.err).cause(&e.cause) }),

		kindOf("unreachable", func(e *transport.UnreachableError, c *coder) { c.name(&e.Host, &e.Hop).text(&e.Hint).cause(&e.Err) }),
		kindOf("host-key", func(e *transport.HostKeyError, c *coder) { c.text(&e.Host, &e.File, &e.Got, &e.Want).number(&e.Line) }),
		kindOf("unknown-host", func(e *transport.UnknownHostError, c *coder) { c.text(&e.Host, &e.File, &e.Type, &e.Got) }),
		kindOf("become", func(e *transport.BecomeError, c *coder) {
			c.name((*string)(&e.Reason), &e.Method).text(&e.User, &e.Stderr, &e.Detail)
		}),
		kindOf("exit", func(e *transport.ExitError, c *coder) { c.number(&e.Status).name(&e.Signal) }),

		kindOf("final", func(e *tasks.FinalError, c *coder) { c.cause(&e.Err) }),
		kindOf("no-match", func(e *inventory.NoMatchError, c *coder) { c.text(&e.Pattern, &e.Nearest).number(&e.Of) }),
		kindOf("filter", func(e *recipes.FilterError, c *coder) {
			list(c.name(&e.Kind).text(&e.Name), &e.Known, func(known *string) { c.text(known) })
		}),
		kindOf("host-work", func(e *program.HostWorkError, c *coder) { c.name(&e.Host).text(&e.Stage).cause(&e.Err) }),
		kindOf("placed", func(e *program.PlacedError, c *coder) {
			place := e.Caller.String()
			c.name(&place).number(&e.Caller).cause(&e.Err)
			if e.Caller.String() != place { // another executable
				e.Caller = 0
			}
		}),
		kindOf("flow-failure", func(e *program.Failure, c *coder) { c.number(&e.Timeout).cause(&e.Err) }),
		kindOf("flow-waiting", func(e *program.Waiting, c *coder) { c.cause(&e.Why) }),
		kindOf("flow-unreachable", func(e *program.Unreachable, c *coder) { c.cause(&e.Err) }),

		kindOf("list", func(e *multierror.Error, c *coder) {
			var text string
			if e.ErrorFormat != nil {
				text = e.Error()
			}
			c.text(&text).causes(&e.Errors)
			if c.reading && text != "" {
				e.ErrorFormat = func([]error) string { return text }
			}
		}),
		{name: "joined", read: func(c *coder) error {
			var all []error
			c.causes(&all)
			return errors.Join(all...)
		}},
		kindOf("other", func(e *otherError, c *coder) { e.code(c).cause(&e.cause) }),
		kindOf("others", func(e *othersError, c *coder) { e.code(c).causes(&e.causes) }),
	}
}

// sentinels returns the errors that [errors.Is] still finds after a round trip, by kind.
func sentinels() map[string]error {
	return map[string]error{
		"context-canceled": context.Canceled, "context-deadline": context.DeadlineExceeded, "eof": io.EOF,
		"not-exist": fs.ErrNotExist, "permission": fs.ErrPermission,
		"login-refused": transport.ErrLoginRefused, "no-sftp": transport.ErrNoSFTP, "unmet": unmet.Err,
	}
}

type kind struct {
	name  string
	write func(error, *coder) bool // false if the error is of another type
	read  func(*coder) error
}

func kindOf[T any, E interface {
	*T
	error
}](name string, fields func(E, *coder)) kind {
	return kind{
		name: name,
		write: func(err error, c *coder) bool {
			e, ok := err.(E)
			if ok {
				fields(e, c)
			}
			return ok
		},
		read: func(c *coder) error {
			e := E(new(T))
			fields(e, c)
			return e
		},
	}
}

// coder moves the fields of one error to or from a [Portable]. What is missing reads as zero.
type coder struct {
	Portable
	reading  bool
	audience Audience
	shown    *string // the message of the masked error that this one is a cause of, if any
}

func (outer coder) pack(err error) Portable {
	if err == nil {
		return Portable{}
	}
	c := &coder{audience: outer.audience, shown: outer.shown}
	for _, k := range kinds() {
		if k.write != nil && k.write(err, c) {
			c.Kind = k.name
			return c.Portable
		}
	}
	if all := errlist.Elements(err); all != nil {
		c.Kind = "joined"
		return c.causes(&all).Portable
	}
	o := opaque{text: err.Error()}
	matcher, _ := err.(interface{ Is(error) bool })
	for name, sentinel := range sentinels() {
		if err == sentinel {
			return Portable{Kind: name}
		} else if matcher != nil && matcher.Is(sentinel) {
			o.matches = append(o.matches, name)
		}
	}
	slices.Sort(o.matches)
	_, hints := err.(tasks.Hinter)
	masked := reflect.TypeOf(err) == reflect.TypeOf(secret.Reword(io.EOF, ""))
	if hints || masked {
		o.advice = Hint(err, c.audience)
	}
	o.code(c)
	if masked {
		c.shown = cmp.Or(c.shown, &o.text)
	}
	if several, ok := err.(interface{ Unwrap() []error }); ok {
		c.Kind = "others"
		return c.causes(new(several.Unwrap())).Portable
	}
	c.Kind = "other"
	return c.cause(new(errors.Unwrap(err))).Portable
}

// name is for fields that are never masked: host names and constants.
func (c *coder) name(fields ...*string) *coder {
	for _, f := range fields {
		if !c.reading {
			c.Fields = append(c.Fields, *f)
		} else {
			*f = ""
			if len(c.Fields) > 0 {
				*f, c.Fields = c.Fields[0], c.Fields[1:]
			}
		}
	}
	return c
}

// text is for fields that may hold secrets.
func (c *coder) text(fields ...*string) *coder {
	for _, f := range fields {
		if c.shown != nil && !strings.Contains(*c.shown, *f) {
			f = new(sh.Masked)
		}
		c.name(f)
	}
	return c
}

// number takes a pointer to a signed integer of any type.
func (c *coder) number(field any) *coder {
	v := reflect.ValueOf(field).Elem()
	digits := strconv.FormatInt(v.Int(), 10)
	c.name(&digits)
	if c.reading {
		n, _ := strconv.ParseInt(digits, 10, 64)
		v.SetInt(n)
	}
	return c
}

func (c *coder) flag(field *bool) *coder {
	word := strconv.FormatBool(*field)
	c.name(&word)
	if c.reading {
		*field = word == "true"
	}
	return c
}

func list[T any](c *coder, field *[]T, element func(*T)) {
	n := len(*field)
	c.number(&n)
	if c.reading && n > 0 {
		*field = make([]T, min(n, len(c.Fields)))
	}
	for i := range *field {
		element(&(*field)[i])
	}
}

func (c *coder) change(field *tasks.Change) {
	list(c.text(&field.Found), &field.Steps, func(s *tasks.Step) { c.text(&s.Field, &s.Was, &s.Want) })
}

func (c *coder) cause(field *error) *coder {
	if !c.reading {
		c.Causes = append(c.Causes, c.pack(*field))
	} else if len(c.Causes) > 0 {
		*field, c.Causes = c.Causes[0].Unpack(), c.Causes[1:]
	}
	return c
}

// causes is for all causes of an error.
func (c *coder) causes(field *[]error) *coder {
	if c.reading && len(c.Causes) > 0 {
		*field = make([]error, len(c.Causes))
	}
	for i := range *field {
		c.cause(&(*field)[i])
	}
	return c
}

// opaque stands for an error of a type that has no kind.
type opaque struct {
	text, advice string
	matches      []string // the kinds of the sentinels that its method Is accepts
}

func (o *opaque) code(c *coder) *coder {
	list(c.text(&o.text, &o.advice), &o.matches, func(name *string) { c.name(name) })
	return c
}

func (o *opaque) Error() string        { return o.text }
func (o *opaque) hint(Audience) string { return o.advice }

func (o *opaque) Is(target error) bool {
	return slices.ContainsFunc(o.matches, func(name string) bool { return sentinels()[name] == target })
}

type otherError struct {
	opaque
	cause error
}

func (e *otherError) Unwrap() error { return e.cause }

type othersError struct {
	opaque
	causes []error
}

func (e *othersError) Unwrap() []error { return e.causes }
