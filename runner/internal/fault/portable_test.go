package fault

import (
	"bytes"
	"context"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/diag/errlist"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks"
)

// samples has an error of each type, with every field set.
func samples() []error {
	cause := context.Canceled
	change := tasks.Change{Found: "found", Steps: []tasks.Step{{Field: "mode", Was: "0644", Want: "0600"}, {Field: "owner", Was: "a", Want: "b"}}}
	return []error{
		&TaskError{"web1", "stage", "task", cause},
		&ScriptError{"remedy", 3, "out", "sh: echo: I/O error"},
		&RefusedError{cause},
		&ChangedFileError{"/a"},
		&UploadError{"/a", cause},
		&UnstableError{},
		&FactError{"web1", cause},
		&DriftError{change, "out", "err"},
		&DifferentError{change, true, true},
		&HostError{"web1", true, "task", cause},
		&LockedError{"web1", "holder", true, " -7"},
		&StoppedError{"web1", "stage", "web2"},
		&NotCreatedError{"web1", "stage", true},
		&PanicError{"value", "stack"},
		&RebootError{OtherHost, time.Minute, cause},
		&TimeoutError{"probe", time.Second, "line", true},
		&slowError{time.Second},
		&SilentError{time.Second},
		&StalledError{time.Second, "doing"},
		&CanceledError{context.DeadlineExceeded, cause},
		&transport.UnreachableError{Host: "web1", Hop: "bastion", Err: transport.ErrLoginRefused, Hint: "hint"},
		&transport.HostKeyError{Host: "web1", File: "file", Line: 2, Got: "got", Want: "want"},
		&transport.UnknownHostError{Host: "web1", File: "file", Type: "type", Got: "got"},
		&transport.BecomeError{User: "root", Reason: transport.PasswordNeeded, Stderr: "err", Method: "su", Detail: "presumed"},
		&transport.ExitError{Status: 143, Signal: "TERM"},
		&tasks.FinalError{Err: cause},
		&inventory.NoMatchError{Pattern: "wbe", Nearest: "web", Of: 2},
		&recipes.FilterError{Kind: "tag", Name: "x", Known: []string{"a", "b"}},
		&program.HostWorkError{Stage: "stage", Host: "web1", Err: cause},
		&program.Failure{Err: cause, Timeout: time.Second},
		&program.Waiting{Why: cause},
		&program.Unreachable{Err: cause},
	}
}

func roundTrip(t *testing.T, err error) error {
	t.Helper()
	var page bytes.Buffer
	var p Portable
	if err := errors.Join(gob.NewEncoder(&page).Encode(Pack(err, Command)), gob.NewDecoder(&page).Decode(&p)); err != nil {
		t.Fatal(err)
	}
	return p.Unpack()
}

func TestKnownErrorsTravelUnchanged(t *testing.T) {
	t.Parallel()
	placed := &program.PlacedError{Caller: func() program.Caller { return program.CallSite() }(), Err: fs.ErrNotExist}
	for _, err := range append(samples(), placed, &RebootError{}, errors.Join(samples()...), multierror.Append(nil, samples()...)) {
		if got := roundTrip(t, err); !reflect.DeepEqual(got, err) {
			t.Errorf("got %#v, want %#v", got, err)
		}
	}
	if err := Pack(nil, Command).Unpack(); err != nil {
		t.Errorf("nil became %v", err)
	}
}

func TestEveryErrorTypeHasASample(t *testing.T) {
	t.Parallel()
	sampled := map[string]bool{}
	for _, err := range samples() {
		v := reflect.ValueOf(err).Elem()
		sampled[v.Type().String()] = true
		for i := range v.NumField() {
			if v.Field(i).IsZero() {
				t.Errorf("the sample of %T does not set %s", err, v.Type().Field(i).Name)
			}
		}
	}
	own, _ := filepath.Glob("*.go")
	for _, file := range append(own, "../../transport/errors.go") {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		pkg := regexp.MustCompile(`(?m)^package (\w+)`).FindSubmatch(source)[1]
		for _, m := range regexp.MustCompile(`(?m)^func \((?:\w+ )?\*?([A-Z]\w*)\) Error\(\)`).FindAllSubmatch(source, -1) {
			if name := fmt.Sprintf("%s.%s", pkg, m[1]); !sampled[name] {
				t.Errorf("%s needs a kind and a sample", name)
			}
		}
	}
}

func TestStoredErrorsOpen(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("testdata/portable.json")
	if err != nil {
		t.Fatal(err)
	}
	var stored []Portable
	if err := json.Unmarshal(data, &stored); err != nil || len(stored) == 0 {
		t.Fatal(err)
	}
	withoutDetail := &transport.BecomeError{User: "root", Reason: transport.PasswordNeeded, Stderr: "err", Method: "su"}
	wanted := append(samples(), withoutDetail)
	for _, p := range stored {
		if got := p.Unpack(); !slices.ContainsFunc(wanted, func(e error) bool { return reflect.DeepEqual(e, got) }) {
			t.Errorf("%v opens as %#v", p, got)
		}
	}
}

type hintedError struct{ error }

func (hintedError) Hint() string { return "try this" }

type hiding string

func (h hiding) Text(s string) string                    { return strings.ReplaceAll(s, string(h), "***") }
func (h hiding) Sides(was, want string) (string, string) { return h.Text(was), h.Text(want) }

func TestOtherErrorsBehaveTheSame(t *testing.T) {
	t.Parallel()
	behavior := func(err error) string {
		_, several := err.(interface{ Unwrap() []error })
		s := fmt.Sprintf("%q %q %d %q %v %v %v", err, Hint(err, Command), ExitCode(err), Masked(err, hiding("b")),
			several, errlist.Elements(err), errlist.Prefixed(err))
		for _, target := range []error{fs.ErrNotExist, context.Canceled, context.DeadlineExceeded} {
			s += fmt.Sprint(errors.Is(err, target))
		}
		return s
	}
	for _, err := range []error{
		errors.New("not UTF-8: \xff"),
		&TaskError{Err: hintedError{errors.New("a")}},
		fmt.Errorf("a: %w", &fs.PathError{Op: "open", Path: "b", Err: syscall.ENOENT}),
		fmt.Errorf("%w and %w", &LockedError{Host: "a"}, context.Canceled),
		fmt.Errorf("recipe: %w", multierror.Append(nil, errors.New("a"), &HostError{Err: &slowError{}})),
		&multierror.Error{Errors: []error{errors.New("a")}, ErrorFormat: func([]error) string { return "own format" }},
		Masked(fmt.Errorf("b: %w", &transport.UnreachableError{Err: context.DeadlineExceeded, Hint: "look"}), hiding("b")),
	} {
		// A worker may pass on what it has received.
		if got, want := behavior(roundTrip(t, roundTrip(t, err))), behavior(err); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestCausesOfAMaskedErrorLeaveTheirSecretsBehind(t *testing.T) {
	t.Parallel()
	become := &transport.BecomeError{User: "root", Reason: transport.BecomeFailed, Stderr: "hunter2"}
	err := Masked(&HostError{Host: "web1", Err: fmt.Errorf("hunter2: %w", errors.Join(become, &ScriptError{Stdout: "hunter2"}))}, hiding("hunter2"))
	if packed := fmt.Sprint(Pack(err, Command)); strings.Contains(packed, "hunter2") {
		t.Errorf("packed as %s", packed)
	}
	got := roundTrip(t, err)
	if found, ok := errors.AsType[*transport.BecomeError](got); got.Error() != err.Error() || !ok || found.User != "root" || found.Reason != become.Reason {
		t.Errorf("got %v, with %#v", got, found)
	}
}

func TestPlaceInAnotherExecutableIsUnknown(t *testing.T) {
	t.Parallel()
	p := Portable{Kind: "placed", Fields: []string{"elsewhere.go:1", "64"}, Causes: []Portable{{Kind: "eof"}}}
	if got := p.Unpack().(*program.PlacedError); got.Caller != 0 {
		t.Errorf("got %v", got.Caller)
	}
}
