package journal_test

import (
	"context"
	"encoding/json"
	"flag"
	"io"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/recipes"
)

var record = flag.String("record", "", "write a sample of the journal's current format to this `file`")

// sample is a finished run, with what its client has shown.
type sample struct {
	Request durable.Request
	Pages   []durable.Page
	Shown   outcome
}

func (*sample) Cancel(context.Context) error { return nil }

func (s *sample) Next(context.Context) (p durable.Page, err error) {
	if len(s.Pages) == 0 {
		return p, io.EOF
	}
	p, s.Pages = s.Pages[0], s.Pages[1:]
	return p, nil
}

func TestAStoredRunOpens(t *testing.T) {
	l := newLab(t)
	if *record != "" {
		recordSample(l)
	}
	var s sample
	data, err := os.ReadFile("testdata/version1.json")
	if err == nil {
		err = json.Unmarshal(data, &s)
	}
	if err != nil {
		t.Fatal(err)
	}
	got := l.run(durable.WithClient(t.Context(), &durable.Client{Attached: &s, Request: s.Request}), setup{})
	if diff := cmp.Diff(s.Shown, got); diff != "" || got.Status != 2 {
		t.Errorf("exit status %d (-then +now):\n%s", got.Status, diff)
	}
}

func recordSample(l *lab) {
	run := stages(func(p *recipes.Play) {
		p.Warn("a warning")
		p.Stage("s", l.hosts, role(func(h *recipes.Host) { l.configure(h, nil); h.Do(failing(h.Name, "b1")) }))
	})
	l.down = "a2"
	e := l.engine(run)
	var s sample
	var pages func() []durable.Page
	s.Shown = l.run(durable.WithClient(l.t.Context(), &durable.Client{Start: func(_ context.Context, req durable.Request) (durable.Run, error) {
		started := e.Start(req)
		s.Request, pages = req, started.Pages
		return started.Reader(), nil
	}}), run)
	e.Wait()
	s.Pages = pages()
	data, err := json.Marshal(s)
	if err == nil {
		err = os.WriteFile(*record, data, 0o644)
	}
	if err != nil {
		l.t.Fatal(err)
	}
}
