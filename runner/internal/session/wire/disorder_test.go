package wire_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport"
)

// answering is a shell that takes its program, does nothing, and answers with
// these outputs, in which N stands for the nonce.
func answering(stdout, stderr string) *transport.Shell {
	out, toOut := io.Pipe()
	errs, toErrs := io.Pipe()
	stdin := make(chan string, 1)
	go func() {
		nonce := nonceOf(<-stdin)
		say := func(to *io.PipeWriter, text string) {
			_, _ = io.WriteString(to, strings.ReplaceAll(text, "N", nonce))
			_ = to.Close()
		}
		go say(toOut, stdout)
		say(toErrs, stderr)
	}()
	return &transport.Shell{
		Stdin: hearing(stdin), Stdout: out, Stderr: errs,
		Wait:  func() error { return nil },
		Close: func() error { return errors.Join(out.Close(), errs.Close()) },
	}
}

// marks makes the output that consists of these marks alone.
func marks(text string) string {
	return "\nN " + strings.ReplaceAll(text, ", ", "\nN ") + "\n"
}

// A shell's responses must match the requests, marker by marker. Otherwise none of its results can be
// trusted.
func TestAnswersOutOfOrderEndTheSession(t *testing.T) {
	t.Parallel()
	scripts := func(b *wire.Batch) {
		b.Define(0, "true")
		b.Probe(0)
		b.Run(7, "true")
	}
	chain := func(b *wire.Batch) {
		b.Chain([]wire.Link{{Task: 3, Guard: "a", Script: "true"}, {Task: 4, Guard: "b"}}, wire.Probe{Task: 5})
	}
	const right = "hello 5, start probe 0, end probe 0 0, start run 7, end run 7 3, "
	const guarded = "hello 5, start guard 3, start apply 3, end apply 3 0, start probe 3, end probe 3 0, start guard 4, "
	for _, c := range []struct {
		ask     func(*wire.Batch)
		owner   string
		says    string
		due     bool // all of it
		results string
	}{
		{scripts, "", right + "done", true, "probe 0=0 run 7=3"},
		{scripts, "", "start probe 0, end probe 0 0", false, ""},
		{scripts, "", "hello 5, start probe 99, " + right, false, ""},
		{scripts, "", "hello 5, start apply 0, end apply 0 0", false, ""},
		{scripts, "", "hello 5, start probe 0, end probe 0 x", false, ""},
		{scripts, "", "hello 5, start probe 0, end probe 0 ", false, ""},
		{scripts, "", "hello 5, start probe 0, end probe 0 -1", false, ""},
		{scripts, "", "hello 5, start probe 0, end probe 0", false, ""},
		{scripts, "", "hello 5, start probe 0, end probe 1 0", false, ""},
		{scripts, "", "hello 5, start probe 0, end probe 0 0, end probe 0 0", false, "probe 0=0"},
		{scripts, "", "hello 5, start run 7, end run 7 0", false, ""},
		{scripts, "", "hello 5, start probe 0, end probe 0 0, done", false, "probe 0=0"},
		{scripts, "", "hello 5, done", false, ""},
		{scripts, "", "hello 5, , ", false, ""},
		{scripts, "", "hello 5, start lock, end lock 0, start probe 0", false, ""},
		{scripts, "me", "hello 5, start probe 0, end probe 0 0", false, ""},
		{scripts, "me", "hello 5, start lock, end probe 0 ", false, ""},
		{scripts, "me", "hello 5, start lock, end lock ", false, ""},
		{scripts, "me", "hello 5, start lock, end lock 0, " + strings.TrimPrefix(right, "hello 5, ") + "done", true, "probe 0=0 run 7=3"},
		{chain, "", guarded + "stale 2, start probe 5, end probe 5 0, done", true, "apply 3=0 probe 3=0 stale 2=0 probe 5=0"},
		{chain, "", guarded + "stale 1, start probe 4, end probe 4 0, start probe 5, end probe 5 0, done", true, "apply 3=0 probe 3=0 stale 1=0 probe 4=0 probe 5=0"},
		{chain, "", "hello 5, start guard 3, start apply 3, end apply 3 1, stale 3, done", true, "apply 3=1 stale 3=0"},
		{chain, "", "hello 5, start guard 3, start apply 3, end apply 3 0, start probe 3, end probe 3 0, stale 3, done", true, "apply 3=0 probe 3=0 stale 3=0"},
		{chain, "", "hello 5, start guard 3, stale 96", false, ""},
		{chain, "", "hello 5, start guard 3, stale 3, done", false, ""},
		{chain, "", "hello 5, start guard 3, start apply 3, end apply 3 1, stale 0", false, "apply 3=1"},
		{chain, "", "hello 5, start guard 4, start apply 4", false, ""},
		{chain, "", guarded + "stale 2, done", false, "apply 3=0 probe 3=0 stale 2=0"},
	} {
		s := wire.New(answering(marks(c.says), marks(c.says)), wire.Options{Owner: c.owner})
		var b wire.Batch
		c.ask(&b)
		var got []string
		err := s.Do(&b, func(r wire.Result) { got = append(got, fmt.Sprintf("%s %d=%d", r.Kind, r.Task, r.Status)) })
		var disorder *wire.DisorderError
		if errors.As(err, &disorder) == c.due || c.due && err != nil {
			t.Errorf("%s: %v", c.says, err)
		}
		if strings.Join(got, " ") != c.results {
			t.Errorf("%s: results %v", c.says, got)
		}
		_ = s.Close()
	}
}

// Started and Progress are called only for requested scripts, because callers use the numbers as
// indexes.
func TestOnlyScriptsThatWereAskedForAreTold(t *testing.T) {
	t.Parallel()
	s := wire.New(answering(marks("hello 5, start apply 99")+"line\n", marks("start apply 99")+"line\n"), wire.Options{})
	s.Started = func(k wire.Kind, task int) { t.Errorf("started %s %d", k, task) }
	s.Progress = func(k wire.Kind, task int, line string) { t.Errorf("%s %d has printed %q", k, task, line) }
	if _, err := run(s, "true"); !errors.As(err, new(*wire.DisorderError)) {
		t.Error(err)
	}
	_ = s.Close()
}

// FuzzAnswers lets a host send anything. That must give one result for each script, in order, or an
// error.
func FuzzAnswers(f *testing.F) {
	for _, says := range []string{
		"hello 5, start probe 0, end probe 0 0, start run 7, end run 7 3, done",
		"hello 5, start probe 0, end probe 0 0, start run 7, end run 7 , done",
		"hello, done", "", ", , ",
	} {
		f.Add(marks(says), marks(says))
		f.Add(marks(says)+"tail", "noise"+marks(says))
	}
	f.Fuzz(func(t *testing.T, stdout, stderr string) {
		s := wire.New(answering(stdout, stderr), wire.Options{})
		var b wire.Batch
		b.Probe(0)
		b.Run(7, "true")
		var got []string
		size := 0
		err := s.Do(&b, func(r wire.Result) {
			got = append(got, fmt.Sprint(r.Kind, r.Task))
			size += len(r.Stdout) + len(r.Stderr)
		})
		_ = s.Close()
		results := strings.Join(got, " ")
		if err == nil && results != "probe0 run7" || !strings.HasPrefix("probe0 run7", results) || size > 27*(len(stdout)+len(stderr)) {
			t.Errorf("%v: results %s of %d bytes", err, results, size)
		}
	})
}

// endless is an output that begins with the nonce's marks and never ends, unless
// it was read so often that it cannot have been kept.
type endless struct {
	text []byte
	left int
}

func (e *endless) Read(p []byte) (int, error) {
	if e.left <= 0 {
		return 0, io.EOF
	}
	n := 0
	for n < len(p) {
		n += copy(p[n:], e.text)
	}
	e.left -= n
	return n, nil
}

// Output between scripts matters only for the final error, and must not fill the memory.
func TestStrayOutputIsNotKept(t *testing.T) {
	t.Parallel()
	out := &endless{bytes.Repeat([]byte("Welcome!\n"), 1000), soak.Cases(20, 100) << 20}
	errs := &endless{bytes.Repeat([]byte("Welcome!\n"), 1000), soak.Cases(20, 100) << 20}
	s := wire.New(&transport.Shell{
		Stdin: hearing(make(chan string, 1)), Stdout: out, Stderr: errs,
		Wait: func() error { return nil }, Close: func() error { return nil },
	}, wire.Options{})
	began := time.Now()
	_, err := run(s, "true")
	var ended *wire.EndedError
	if !errors.As(err, &ended) || len(ended.Stdout) > 100<<10 || len(ended.Stderr) > 100<<10 || !strings.Contains(ended.Stderr, "Welcome!") {
		t.Errorf("%T after %s", err, time.Since(began))
	}
}
