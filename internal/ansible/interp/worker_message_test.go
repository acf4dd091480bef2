package interp

import (
	"bytes"
	"flag"
	"math"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/message"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

var update = flag.Bool("update", false, "rewrite the sample message")

func everyValue() []any {
	at := value.Place{File: "vars/main.yml", Line: 3, Base: "vars", Sealed: true, Generated: true}
	return []any{
		nil, true, false, int64(0), int64(math.MinInt64), int64(math.MaxInt64), 1.0, math.Inf(-1),
		"", "\xff\x00{{ 1 }}", jinja.Text("[1]"), []any{}, jinja.Tuple{int64(1), []any{"a"}},
		jinja.DictOf("z", int64(1), int64(2), "two", "2", "text", nil, nil, true, jinja.DictOf()),
		jinja.Omit{}, jinja.Undefined{Reason: "x is undefined"}, jinja.Unknown{Cause: "a task"},
		&vars.Partial{Dict: jinja.DictOf("changed", true), Cause: "a command"},
		value.Node{Place: at, Kind: value.Mapping, Pairs: []value.Entry{
			{Place: at, Key: "1", KeyKind: value.Number, SecretKey: true, Value: value.Node{Kind: value.Verbatim, Secret: true, Text: "{{ raw }}"}},
			{Key: "list", Value: value.Node{Kind: value.List, Form: value.Tuple, Items: []value.Node{{Kind: value.Text, Text: "{{ lazy }}"}}}},
		}},
	}
}

// The sample is of version 1, which later releases must go on reading.
func TestMessageOfVersion1(t *testing.T) {
	r := newCheckout(t, nil).run
	written := r.message(sentGreeting).Value(everyValue()).Bytes()
	if *update {
		if err := os.WriteFile("testdata/message1", written, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	sample, err := os.ReadFile("testdata/message1")
	if err != nil || !bytes.Equal(sample, written) {
		t.Errorf("the encoding differs from the sample: %v", err)
	}
	_, m := message.Open(sample, r.vars)
	if got := m.Value(); m.Err() != nil || !reflect.DeepEqual(got, everyValue()) {
		t.Errorf("got %#v, %v", got, m.Err())
	}
	for n := range sample {
		_, m := message.Open(sample[:n], r.vars)
		m.Value()
		if m.Err() == nil {
			t.Errorf("a message that is cut after %d bytes is accepted", n)
		}
	}
	if _, m := message.Open([]byte{2, 1}, r.vars); m.Err() == nil || !strings.Contains(m.Err().Error(), "version 2") {
		t.Errorf("a later version gives %v", m.Err())
	}
}

func TestLazyAndForeignValuesAreSentAsTemplatesSeeThem(t *testing.T) {
	r := newCheckout(t, nil).run
	_, m := message.Open(r.message(sentGreeting).Value([]any{7, []string{"a"}, map[string]any{"b": uint8(1)}, progress{current: jinja.DictOf("rc", int64(0))}}).Bytes(), r.vars)
	text, err := jinja.String(m.Value())
	if want := "[7, ['a'], {'b': 1}, {'result': {'rc': 0}, 'polymorphic_result': {'rc': 0}}]"; text != want || err != nil {
		t.Errorf("got %s, %v", text, err)
	}
}

func TestEditsRepeatEveryChange(t *testing.T) {
	r := newCheckout(t, nil).run
	included := value.Node{Kind: value.Mapping, Pairs: []value.Entry{{Key: "ansible_port", Value: value.Node{Kind: value.Text, Text: "{{ 22 }}"}}}}
	changes := []varChange{
		func(s vars.State) vars.State { return s.WithFacts(jinja.DictOf("old", true)).WithSet("x", "first") },
		vars.State.WithoutFacts,
		func(s vars.State) vars.State { return s.WithFacts(jinja.DictOf("new", true)).WithIncluded(included) },
		func(s vars.State) vars.State { return s.WithUnknownNames("names").WithUnknownFile("file") },
		func(s vars.State) vars.State { return s.WithSet("y", "lost").WithUnknownTasks("tasks") },
		func(s vars.State) vars.State { return s.WithSet("x", "second") },
	}
	for n := range len(changes) + 1 {
		data := r.message(sentVariables).Changes(changes[:n]...).Bytes()
		_, m := message.Open(data, r.vars)
		var got, want vars.State
		for _, change := range changes[:n] {
			want = change(want)
		}
		for _, change := range m.Changes() {
			got = change(got)
		}
		if m.Err() != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("after %d changes: got %+v, want %+v (%v)", n, got, want, m.Err())
		}
		if n == len(changes) && bytes.Contains(data, []byte("first")) {
			t.Error("a value that was replaced is sent too")
		}
	}
}

func TestWhatIsMadeOfASecretIsMaskedByTheReceiver(t *testing.T) {
	from := newCheckout(t, nil)
	to := newCheckout(t, nil)
	from.run.vars.Adopt("", vars.Origin{Secrets: []string{"hunter22"}})
	_, m := message.Open(from.run.message(sentGreeting).Value("admin:hunter22").Bytes(), to.run.vars)
	view := to.run.vars.View("", vars.State{}, vars.Scope{Locals: jinja.DictOf("login", m.Value())})
	encoded, err := view.Text(value.Node{Kind: value.Text, Text: "{{ login | b64encode }}"})
	if want := []string{"hunter22", encoded}; err != nil || !slices.Equal(to.concealed, want) {
		t.Errorf("concealed %q, want %q (%v)", to.concealed, want, err)
	}
}

func TestVaultValueStaysEncryptedForTheReceiver(t *testing.T) {
	from := newCheckout(t, nil)
	to := newCheckout(t, nil)
	vaulted := from.run.vars.Adopt("hunter22", vars.Origin{Ciphertext: "sealed\n"})
	_, m := message.Open(from.run.message(sentGreeting).Value([]any{vaulted, "hunter22"}).Bytes(), to.run.vars)
	view := to.run.vars.View("", vars.State{}, vars.Scope{Locals: jinja.DictOf("both", m.Value())})
	got, err := view.Text(value.Node{Kind: value.Text, Text: "{{ both | to_yaml }}"})
	if want := "- !vault |\n  sealed\n- hunter22\n"; err != nil || got != want {
		t.Errorf("got %q, want %q (%v)", got, want, err)
	}
}
