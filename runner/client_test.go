package runner_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/ndjson"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/faketransport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/runner/transport/pool"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// clientFiles gives each host a file "out" in its state directory.
func clientFiles(p *recipes.Play, body string) *recipes.Stage {
	return p.Stage("files", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Content{Path: h.Connection.State + "/out", Body: body})
		return nil
	}))
}

// clientHosts returns local hosts, one for each line of an INI inventory.
func clientHosts(t *testing.T, lines ...string) *inventory.Inventory {
	t.Helper()
	text := ""
	for _, line := range lines {
		text += line + " hrun_state=" + t.TempDir() + "\n"
	}
	inv, err := inventory.Sources{}.Parse("hosts.ini", []byte(text+"[all:vars]\nansible_connection=local\n"))
	if err != nil {
		t.Fatal(err)
	}
	return inv
}

// clientOut returns the content of the first host's file.
func clientOut(inv *inventory.Inventory) string {
	text, _ := os.ReadFile(inv.Hosts()[0].Connection.State + "/out")
	return string(text)
}

// clientVault is a source of secrets that calls one function.
type clientVault func(ctx context.Context, name string, create bool) (string, error)

func (v clientVault) Read(ctx context.Context, name string) (sh.Secret, error) {
	value, err := v(ctx, name, false)
	return sh.NewSecret(value), err
}

func (v clientVault) Create(ctx context.Context, name string, _ int) (sh.Secret, error) {
	value, err := v(ctx, name, true)
	return sh.NewSecret(value), err
}

func clientToken(p *recipes.Play) error {
	token, err := p.Secrets.Secret("token", 16)
	clientFiles(p, token.Reveal())
	return err
}

func TestClientResultsByHost(t *testing.T) {
	t.Parallel()
	inv := clientHosts(t, "good", "bad", "gone ansible_connection=pigeon")
	if err := os.Mkdir(inv.Hosts()[1].Connection.State+"/out", 0o700); err != nil {
		t.Fatal(err)
	}
	c := runner.New(inv, runner.Options{Dialers: transport.ByKind{"pigeon": &faketransport.Dialer{}}})
	result, err := c.Apply(t.Context(), recipe(func(p *recipes.Play) error {
		p.Warn("careful")
		clientFiles(p, "text")
		return nil
	}))
	if got := fmt.Sprint(result.Changed(), result.Failed(), result.Warnings); got != "[good] [bad gone] [careful]" {
		t.Fatalf("got %s, %v", got, err)
	}
	bad, gone := result.Hosts["bad"].Err, result.Hosts["gone"].Err
	if !errors.As(bad, new(*runner.TaskError)) || !errors.As(gone, new(*runner.HostError)) {
		t.Errorf("got %v and %v", bad, gone)
	}
	if all := err.(interface{ Unwrap() []error }).Unwrap(); len(all) != 2 || err.Error() != bad.Error()+"; "+gone.Error() {
		t.Errorf("%d errors: %q", len(all), err)
	}
	if text, _ := json.Marshal(result); !bytes.Contains(text, []byte(`"Err":"gone: no such host"`)) {
		t.Errorf("as JSON: %s", text)
	}
}

func TestClientErrorsAreOneMaskedLine(t *testing.T) {
	c := runner.New(clientHosts(t, "a"), runner.Options{Conceal: []sh.Secret{sh.NewSecret("correct-horse")}})
	_, err := c.Check(t.Context(), recipe(func(p *recipes.Play) error {
		p.AddError(errors.New("two\n\tlines"))
		p.AddError(fmt.Errorf("correct-horse: %w", io.EOF))
		return nil
	}))
	if !errors.Is(err, io.EOF) || err.Error() != "two; lines; (secret): EOF" {
		t.Errorf("got %q", err)
	}
	_, err = c.Check(t.Context(), recipe(func(*recipes.Play) error { panic("correct-horse") }))
	if e, ok := errors.AsType[*runner.PanicError](err); !ok || e.Value != sh.Masked {
		t.Errorf("after a panic: %v", err)
	}
}

func TestClientLimit(t *testing.T) {
	inv := clientHosts(t, "a", "b")
	onlyA := recipe(func(p *recipes.Play) error { p.Stage("s", inv.Hosts()[:1]); return nil })
	if _, err := runner.New(inv, runner.Options{Limit: "typo"}).Apply(t.Context(), onlyA); !errors.As(err, new(*inventory.NoMatchError)) {
		t.Errorf("a typo: %v", err)
	}
	c := runner.New(inv, runner.Options{Limit: "b"})
	if _, err := c.Apply(t.Context(), onlyA); !errors.As(err, new(*runner.NoHostError)) {
		t.Errorf("another host: %v", err)
	}
	if results, err := c.Exec(t.Context(), "all", "true"); err != nil || len(results) != 1 || results["b"].Host != "b" {
		t.Errorf("exec: %v, %v", results, err)
	}
}

func TestClientStoresSecretsOnlyToApply(t *testing.T) {
	t.Parallel()
	inv, created := clientHosts(t, "a"), 0
	var events bytes.Buffer
	c := runner.New(inv, runner.Options{Reporter: ndjson.New(&events), Secrets: clientVault(func(_ context.Context, _ string, create bool) (string, error) {
		if !create {
			return "", fs.ErrNotExist
		}
		created++
		return "correct-horse", nil
	})})
	if result, err := c.Check(t.Context(), recipe(clientToken)); err != nil || created != 0 || len(result.Pending()) != 1 {
		t.Fatalf("check: %v, %v, %d created", result, err, created)
	}
	preview, err := c.Preview(t.Context(), recipe(clientToken))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := preview.Apply(t.Context()); err == nil || clientOut(inv) != "" {
		t.Error("a preview was applied")
	}
	if _, err := c.Apply(t.Context(), recipe(clientToken)); err != nil || created != 1 || clientOut(inv) != "correct-horse" {
		t.Errorf("apply: %v, %d created", err, created)
	}
	if text := events.String(); strings.Contains(text, "correct-horse") || !strings.Contains(text, sh.Masked) {
		t.Errorf("events: %s", text)
	}
	if _, err := runner.New(inv, runner.Options{}).Apply(t.Context(), recipe(clientToken)); !strings.Contains(fmt.Sprint(err), "Options.Secrets") {
		t.Errorf("without a directory or a source: %v", err)
	}
}

func TestClientWarnsOfANewUnencryptedCA(t *testing.T) {
	t.Parallel()
	c := runner.New(clientHosts(t, "a hrun_ssh_ca=token"), runner.Options{Secrets: secrets.New(t.TempDir(), false)})
	for _, want := range []int{1, 0} {
		if result, err := c.Apply(t.Context(), recipe(clientToken)); err != nil || len(result.Warnings) != want {
			t.Errorf("got %q, %v, want %d warnings", result.Warnings, err, want)
		}
	}
}

func TestClientContextEndsEveryWait(t *testing.T) {
	t.Parallel()
	inv := clientHosts(t, `a run="{'command': ['sleep', '60']}" kept="{'secret': 'token'}"`)
	c := runner.New(inv, runner.Options{Secrets: clientVault(func(ctx context.Context, _ string, _ bool) (string, error) {
		<-ctx.Done()
		return "", context.Cause(ctx)
	})})
	for name, waits := range map[string]recipe{
		"a recipe":             func(p *recipes.Play) error { <-p.Context().Done(); return context.Cause(p.Context()) },
		"a recipe's secret":    clientToken,
		"a variable's secret":  func(p *recipes.Play) error { return p.Inventory.Parameters("kept", new(string)) },
		"a variable's command": func(p *recipes.Play) error { return p.Inventory.Parameters("run", new(string)) },
	} {
		over := errors.New("the deploy window is over")
		ctx, cancel := context.WithTimeoutCause(t.Context(), 10*time.Millisecond, over)
		if _, err := c.Apply(ctx, waits); !errors.Is(err, over) {
			t.Errorf("%s: %v", name, err)
		}
		cancel()
	}
}

func TestClientConsent(t *testing.T) {
	t.Parallel()
	inv, no := clientHosts(t, "a"), errors.New("no")
	var asked []string
	answer := func(err error) runner.Options {
		return runner.Options{Confirm: func(_ context.Context, losses []string) error { asked = append(asked, losses...); return err }}
	}
	apply := func(o runner.Options, body string) error {
		o.Conceal = []sh.Secret{sh.NewSecret("files")} // events then lack the name of the stage
		_, err := runner.New(inv, o).Apply(t.Context(), recipe(func(p *recipes.Play) error {
			clientFiles(p, body).Confirm = "writes " + body
			return nil
		}))
		return err
	}
	if err := apply(runner.Options{}, "1"); !errors.As(err, new(*runner.ConsentError)) || clientOut(inv) != "" {
		t.Errorf("by default: %v", err)
	}
	if err := apply(answer(no), "2"); !errors.Is(err, no) || clientOut(inv) != "" {
		t.Errorf("refused: %v", err)
	}
	if err := errors.Join(apply(answer(nil), "3"), apply(answer(no), "3")); err != nil || clientOut(inv) != "3" {
		t.Errorf("confirmed, and then with nothing to do: %v", err)
	}
	if err := apply(runner.Options{AllowDestroy: true}, "4"); err != nil || clientOut(inv) != "4" {
		t.Errorf("allowed: %v", err)
	}
	if !slices.Equal(asked, []string{"writes 2", "writes 3"}) {
		t.Errorf("asked about %q", asked)
	}
}

func TestConsentIsAskedForWorkThatTheCheckHasMissed(t *testing.T) {
	t.Parallel()
	no := errors.New("no")
	for name, c := range map[string]struct {
		script     string
		answer     error
		asks, kept int
	}{
		"refused":   {script: `touch "$0.old"`, answer: no, asks: 1, kept: 2},
		"confirmed": {script: `touch "$0.old"`, asks: 1},
		"no work":   {script: "true", answer: no},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.write("a", "retire", c.script)
			l.write("b", "retire", c.script)
			var asks atomic.Int32
			confirm := func(context.Context, []string) error { asks.Add(1); return c.answer }
			_, err := l.client(runner.Options{Confirm: confirm}).Apply(t.Context(), recipe(func(p *recipes.Play) error {
				p.Stage("retire", l.host, asRole(func(h *recipes.Host) {
					h.Do(command.Run{Name: "retire", Script: sh.Cmd("sh", l.path(h.Name, "retire"))})
				}))
				p.Stage("wipe", l.host, asRole(func(h *recipes.Host) { h.Do(file.Absent{Path: l.path(h.Name, "retire.old")}) })).Confirm = "deletes it"
				return nil
			}))
			kept, _ := filepath.Glob(l.path("*", "retire.old"))
			if int(asks.Load()) != c.asks || len(kept) != c.kept || errors.Is(err, no) != (c.kept > 0) || c.kept == 0 && err != nil {
				t.Errorf("asked %d times, kept %q: %v", asks.Load(), kept, err)
			}
		})
	}
}

func TestLateConsentCoversStagesThatShareANameOrAText(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.write("a", "retire", `touch "$0.old"`)
	no := errors.New("no")
	var asked []string
	confirm := func(_ context.Context, losses []string) error { asked = append(asked, losses...); return no }
	_, err := l.client(runner.Options{Confirm: confirm}).Apply(t.Context(), recipe(func(p *recipes.Play) error {
		wipe := func(stage, name, loss string) {
			p.Stage(stage, l.host[:1], asRole(func(h *recipes.Host) { h.Do(file.Absent{Path: l.path("a", name)}) })).Confirm = loss
		}
		wipe("idle", "none", "deletes data")
		wipe("wipe", "cache", "deletes the cache")
		var retire recipes.Step
		p.Stage("retire", l.host[:1], asRole(func(h *recipes.Host) {
			retire = h.Task(command.Run{Name: "retire", Script: sh.Cmd("sh", l.path("a", "retire"))})
		}))
		if _, known := p.Result(retire); known {
			wipe("wipe", "retire.old", "deletes data")
			p.Stages[len(p.Stages)-1].MaxFail = recipes.Hosts(1)
			p.Stage("forget", l.host[1:], asRole(func(h *recipes.Host) {
				h.Do(command.Exec{Args: []string{"sh", "-c", `echo yes >"$0"`, l.path("b", "forgotten")}, Uncounted: true})
			}))
		}
		return nil
	}))
	if !errors.Is(err, no) || !strings.Contains(runner.Hint(err), "run it again and consent") ||
		!slices.Contains(asked, "deletes data") || l.read("a", "retire.old") != "" || l.read("b", "forgotten") == "yes\n" {
		t.Errorf("asked %q, and b has %q: %v", asked, l.read("b", "forgotten"), err)
	}
}

// A plan is applied with the facts that it was verified with. Those of a host that the
// play creates are learned later.
func TestClientAppliesAPlanWithItsFacts(t *testing.T) {
	t.Parallel()
	inv := clientHosts(t, "old", "new ansible_connection=vm")
	old, made := inv.Hosts()[0], inv.Hosts()[1]
	colour := old.Connection.State + "/colour"
	paint := func(text string) error { return os.WriteFile(colour, []byte(text), 0o600) }
	var approved atomic.Int32
	job, err := runner.New(inv, runner.Options{
		Confirm: func(context.Context, []string) error { return paint("green") },
		Approve: func(report.Event) error { approved.Add(1); return nil },
		Dialers: transport.ByKind{"vm": local.Prefix(func(inventory.Host) []string {
			if clientOut(inv) == "" {
				return nil
			}
			return []string{"env"}
		})},
	}).Prepare(t.Context(), recipe(func(p *recipes.Play) error {
		role := recipes.RoleFunc(func(h *recipes.Host) error {
			if text, known := h.Fact("colour", sh.Cmd("cat", colour)); known {
				h.Do(file.Content{Path: h.Connection.State + "/out", Body: text})
			}
			return nil
		})
		hosts := p.Inventory.Hosts()
		first := p.Stage("create", hosts[:1], role)
		first.Creates, first.Confirm = hosts[1:], "repaints"
		p.Stage("use", hosts[1:], role)
		return nil
	}))
	if err := errors.Join(err, paint("red")); err != nil {
		t.Fatal(err)
	}
	var found plan.Recorder
	_, err = job.Check(t.Context(), &found)
	if err := errors.Join(err, paint("blue")); err != nil {
		t.Fatal(err)
	}
	saved := plan.Plan{Tasks: found.Tasks()}
	if _, err := job.ApplyPlan(t.Context(), saved); !errors.As(err, new(*plan.StaleError)) || clientOut(inv) != "" {
		t.Fatalf("after drift: %v", err)
	}
	if err := paint("red"); err != nil {
		t.Fatal(err)
	}
	_, err = job.ApplyPlan(t.Context(), saved)
	if text, _ := os.ReadFile(made.Connection.State + "/out"); err != nil || clientOut(inv) != "red" || string(text) != "green" || approved.Load() < 2 {
		t.Errorf("got %q and %q with %d approvals, %v", clientOut(inv), text, approved.Load(), err)
	}
}

func TestClientExecAndFactsMaskTheStore(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writer := secrets.New(dir, false)
	if err := errors.Join(writer.Set("a", sh.NewSecret(`corr"ect-horse`)), writer.Set("b", sh.NewSecret("4711"))); err != nil {
		t.Fatal(err)
	}
	c := runner.New(clientHosts(t, "a"), runner.Options{Secrets: secrets.New(dir, false)})
	results, err := c.Exec(t.Context(), "a", "echo 4711; echo no 4711 >&2; exit 3")
	if r := results["a"]; r.Status != 3 || r.Stdout != "(secret)\n" || fmt.Sprint(err) != "a: exec: sh: command exited with status 3: no (secret)" {
		t.Errorf("got %+v, %v", r, err)
	}
	values, err := c.Facts(t.Context(), "a",
		facts.Described{Name: "mount", Probe: `printf %s '["pass=corr\"ect-horse",4711]'`, JSON: func(s string) ([]byte, error) { return []byte(s), nil }},
		facts.Described{Name: "odd", Probe: "printf 4711", JSON: func(s string) ([]byte, error) { return nil, errors.New(s) }})
	if got := string(values["a"]["mount"]); got != `["pass=(secret)",4711]` || !errors.As(err, new(*runner.FactError)) || err.Error() != "a: (secret)" {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestClientServesConcurrentRuns(t *testing.T) {
	t.Parallel()
	var connections pool.Pool
	defer connections.Close()
	c := runner.New(clientHosts(t, "a", "b"), runner.Options{Secrets: secrets.New(t.TempDir(), false), Pool: &connections, LockWait: time.Minute})
	var changed atomic.Int64
	var runs sync.WaitGroup
	for range 3 {
		runs.Go(func() {
			applied, err1 := c.Apply(t.Context(), recipe(clientToken))
			checked, err2 := c.Check(t.Context(), recipe(clientToken))
			_, err3 := c.Exec(t.Context(), "all", "true")
			if err := errors.Join(err1, err2, err3); err != nil || checked.Pending() != nil {
				t.Errorf("pending on %v, %v", checked.Pending(), err)
			}
			changed.Add(int64(len(applied.Changed())))
		})
	}
	runs.Wait()
	if changed.Load() != 2 {
		t.Errorf("%d changes, want one on each host", changed.Load())
	}
}

// The prefix enters a mount namespace in which the host's directory is another one.
func TestClientUploadsBehindAPrefix(t *testing.T) {
	t.Parallel()
	testenv.NeedNamespaces(t)
	inv, inside := clientHosts(t, "box ansible_connection=box"), t.TempDir()
	body := strings.Repeat("x", 1<<20+1) // too long for a script
	c := runner.New(inv, runner.Options{Dialers: transport.ByKind{"box": local.Prefix(func(h inventory.Host) []string {
		return []string{"unshare", "-rm", "sh", "-c", string(sh.Cmd("mount", "--bind", inside, h.Connection.State)) + ` && exec "$@"`, "sh"}
	})}})
	_, err := c.Apply(t.Context(), recipe(func(p *recipes.Play) error { clientFiles(p, body); return nil }))
	if got, _ := os.ReadFile(inside + "/out"); err != nil || string(got) != body || clientOut(inv) != "" {
		t.Errorf("%d bytes inside and %d outside, %v", len(got), len(clientOut(inv)), err)
	}
}

func TestClientMasksCredentialsThatAreSetInCode(t *testing.T) {
	t.Parallel()
	inv, err := inventory.New(inventory.Host{Name: "a", Connection: inventory.Connection{Kind: inventory.Local, Password: "correct-horse", State: t.TempDir()}})
	if err != nil {
		t.Fatal(err)
	}
	c := runner.New(inv, runner.Options{})
	values, err := c.Facts(t.Context(), "a", facts.Described{Name: "f", Probe: "printf correct-horse", JSON: func(s string) ([]byte, error) { return json.Marshal(s) }})
	if got := string(values["a"]["f"]); err != nil || got != `"`+sh.Masked+`"` {
		t.Errorf("fact: %s, %v", got, err)
	}
	for _, r := range []recipe{
		func(*recipes.Play) error { return errors.New("correct-horse") },
		func(*recipes.Play) error { panic("correct-horse") },
	} {
		if _, err := c.Check(t.Context(), r); !strings.HasSuffix(fmt.Sprint(err), sh.Masked) {
			t.Errorf("recipe: %v", err)
		}
	}
}
