package runner

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/runner/internal/engine"
	"github.com/hrun-dev/hrun/runner/internal/engine/stalecaches"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Client does for a Go program what the command hrun does for a person. It is safe for
// concurrent use. It holds no resources, so a program may create one for each request.
//
// Every error of a Client, a [Job] or a [Selection] is a [*RunError].
type Client struct {
	inv     *inventory.Inventory
	options Options

	staleCaches *stalecaches.Memory
}

// New returns a client for the hosts of the inventory. It reads and contacts nothing.
func New(inv *inventory.Inventory, options Options) *Client {
	return &Client{inv: inv, options: options, staleCaches: &stalecaches.Memory{}}
}

// Apply brings the hosts to the state that the recipes describe. The result is valid even
// if there is an error.
//
// The recipes keep their fields as they are; [recipes.Bind] adds the defaults and
// the inventory's parameters. Like every method that takes recipes, Apply refuses one that lacks a
// required parameter, and warns of defaults and parameters that it has not got.
func (c *Client) Apply(ctx context.Context, rs ...recipes.Recipe) (Result, error) {
	if client := durable.ClientOf(ctx); client != nil && client.Attached != nil {
		return follow(ctx, client.Attached, client.Request, nil, nil, c.options.Reporter)
	}
	if w := durable.WorkerOf(ctx); w != nil && w.Unfit != "" {
		return Result{}, engine.Withdraw(ctx, w)
	}
	job, err := c.Prepare(ctx, rs...)
	if err != nil {
		return Result{}, err
	}
	job.state.mayBeEdited = false
	return job.Apply(ctx)
}

// Check finds what Apply would change. It changes no host and stores no secret. Pending
// changes are not an error: see [Result.Pending].
func (c *Client) Check(ctx context.Context, rs ...recipes.Recipe) (Result, error) {
	job, err := c.Preview(ctx, rs...)
	if err != nil {
		return Result{Check: true}, err
	}
	job.state.mayBeEdited = false
	return job.Check(ctx)
}

// Exec runs a shell command on the hosts that match the pattern, and returns the results
// by host. It takes no lock. The error covers every host on which the command did not exit
// with status 0.
func (c *Client) Exec(ctx context.Context, pattern string, command sh.Script) (map[string]ExecResult, error) {
	hosts, err := c.Select(ctx, pattern)
	if err != nil {
		return nil, err
	}
	var came inbox[ExecResult]
	errs := []error{hosts.Exec(ctx, command, came.add)}
	results := map[string]ExecResult{}
	for _, r := range came.all() {
		failure := r.Err
		if failure == nil && r.Status != 0 {
			failure = &ScriptError{What: "command", Status: r.Status, Stderr: r.Stderr}
		}
		if failure != nil && failedHost(failure) == "" {
			failure = &TaskError{Host: r.Host, Stage: "exec", Task: "sh", Err: failure}
		}
		r.Err = newRunError(r.Err)
		results[r.Host], errs = r, append(errs, failure)
	}
	return results, newRunError(errs...)
}

// Facts asks the hosts that match the pattern for facts, by default for [facts.BuiltIn].
// It returns their values in JSON, by host and name, without those that failed.
func (c *Client) Facts(ctx context.Context, pattern string, asked ...facts.Described) (map[string]map[string]json.RawMessage, error) {
	hosts, err := c.Select(ctx, pattern)
	if err != nil {
		return nil, err
	}
	if len(asked) == 0 {
		asked = facts.BuiltIn()
	}
	var came inbox[report.Facts]
	err = hosts.Facts(ctx, asked, came.add)
	values := map[string]map[string]json.RawMessage{}
	for _, said := range came.all() {
		values[said.Host] = map[string]json.RawMessage{}
		for _, f := range said.Facts {
			values[said.Host][f.Name] = f.Value
		}
	}
	return values, err
}

// Hint says what a person can do about an error of a run; it may be empty.
func (c *Client) Hint(err error) string { return fault.Hint(err, c.options.audience()) }

// inbox collects what a callback receives. It locks because a cancelled run need not wait
// for its callbacks.
type inbox[T any] struct {
	mu    sync.Mutex
	items []T
}

func (b *inbox[T]) add(item T) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.items = append(b.items, item)
}

func (b *inbox[T]) all() []T {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.items)
}
