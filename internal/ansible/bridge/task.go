package bridge

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
)

// Task is one call of a module or an action plugin.
type Task struct {
	Name        string // as it is written
	Collections []string
	Arguments   *jinja.Dict // final values
	Role        string      // its directory; may be empty
	Target      Target

	Check  bool // the module is asked what it would do
	Probes bool // its scripts run as probes, as they must in check mode

	Diff, NoLog bool
	Async       time.Duration // the limit of a task that is started in the background, or 0
	Polled      bool          // its scripts are jobs, which must not depend on a resident
	Timeout     time.Duration // for all of it, or 0

	ControlNode controlnode.Reader // for the files that the task sends to its host
}

// Target is the host that a task runs on.
type Target struct {
	Name         string `json:"name"`
	Address      string `json:"address"`
	Delegated    bool   `json:"delegated"`
	Local        bool   `json:"local"`
	Implicit     bool   `json:"implicit"`     // it is localhost, and not in the inventory
	Unprivileged bool   `json:"unprivileged"` // the task becomes a user other than root
	Python       string `json:"python"`       // set by the bridge
}

// Standalone returns the file of a task's module if that runs without Ansible, or else "".
func (b *Bridge) Standalone(name string, collections []string) string {
	file, k := b.Custom(name, collections)
	if file == "" { // a collection may redirect the name
		if action, _, _ := b.Locate(plugins.Action, name, collections); action == "" {
			k = plugins.Module
			file, _, _ = b.Locate(k, name, collections)
		}
	}
	if file == "" || k != plugins.Module {
		return ""
	}
	s, known := b.styles.Load(file)
	if !known {
		body, _ := os.ReadFile(file) // Ansible reports one that cannot be read
		s = styleOf(body)
		b.styles.Store(file, s)
	}
	if s == needsAnsible {
		return ""
	}
	return file
}

// Digest identifies the code of a task's action plugin and module, without what they import.
// Those of ansible-core itself do not count.
func (b *Bridge) Digest(name string, collections []string) (digest string) {
	core, err := b.Core()
	for _, k := range []plugins.Kind{plugins.Action, plugins.Module} {
		if file, _, _ := b.Locate(k, name, collections); file != "" && (err != nil || core.Package == "" || !strings.HasPrefix(file, core.Package+"/")) {
			body, _ := os.ReadFile(file) // one that has gone is as different as any other
			digest += fmt.Sprintf("%x", sha256.Sum256(body))
		}
	}
	return digest
}

// Available returns nil if the bridge may be able to run a module or an action plugin. The
// error completes a sentence about that, and may be [plugins.ErrUnknown].
func (b *Bridge) Available(name string, collections []string) error {
	if b.Standalone(name, collections) != "" {
		return nil
	}
	_, isAction, _ := b.Locate(plugins.Action, name, collections)
	if _, isModule, err := b.Locate(plugins.Module, name, collections); !isAction && !isModule {
		return cmp.Or(err, plugins.ErrUnknown)
	}
	return nil
}

// Expect tells a lookahead that a task may change the host. It starts nothing.
func Expect(host module.Host) error {
	_, err := host.Do(relayed{})
	return cmp.Or(err, error(&program.Waiting{Why: errors.New("a bridged module does not run ahead of time")}))
}

// Run runs a task, and returns its result. The error is the host's or the bridge's, or says
// that the result is a failure.
func (b *Bridge) Run(ctx context.Context, t Task, host module.Host, scope Scope) (module.Result, error) {
	var got any
	var err error
	r := relay{host: host, controlNode: t.ControlNode, probes: t.Probes, claims: b.claimsOf(t), delegated: t.Target.Delegated}
	if file := b.Standalone(t.Name, t.Collections); file != "" {
		got, err = standalone(file, t, r, scope)
	} else {
		if !t.Polled {
			r.residents = b.fleet.of(t.Target)
		}
		got, err = b.inAnsible(ctx, t, r, scope)
	}
	if err != nil {
		return module.Result{"changed": false}, err
	}
	result, err := judge(got)
	return result, cmp.Or(missingPython(t.Name, result), err)
}

func (b *Bridge) inAnsible(ctx context.Context, t Task, r relay, scope Scope) (any, error) {
	arguments, err := b.codec.encode(t.Arguments)
	if err != nil {
		return nil, err
	}
	w, release, err := b.workerFor(ctx, t, scope)
	if err != nil {
		return nil, err
	}
	var reply message
	defer func() { release(reply.Plain) }()
	limit := b.Limit()
	if t.Timeout > 0 {
		limit = 0
		var cancel func()
		ctx, cancel = context.WithTimeoutCause(ctx, t.Timeout, timedOut(t.Timeout))
		defer cancel()
	}
	// What a host has answered must not run on the control node, as it would for a task of that
	// host with a local connection.
	key := t.Target
	if python, ok := b.pythons.Load(key); ok {
		t.Target.Python = python.(string)
	}
	reply, err = w.do(ctx, limit, fields{
		"op": "task", "name": t.Name, "collections": t.Collections, "arguments": arguments, "role": t.Role, "target": t.Target,
		"check": t.Check, "diff": t.Diff, "no_log": t.NoLog, "async": int(t.Async.Seconds()),
	}, scope, r.answer)
	if err != nil {
		return nil, err
	}
	if reply.Text != "" {
		b.pythons.Store(key, reply.Text)
	}
	return b.codec.decode(reply.Value, false)
}

// workerFor returns a worker for a task. An action plugin may leave any state behind, so it gets a
// new one. Release takes [message.Plain] of the reply.
func (b *Bridge) workerFor(ctx context.Context, t Task, scope Scope) (w *worker, release func(plain bool), err error) {
	p := preparation{Op: "task", Name: t.Name, Collections: t.Collections}
	owners, _ := b.Owners() // another role may bring an action plugin
	key := fmt.Sprint(len(owners), t.Collections, t.Name)
	if b.isPlain(ctx, key, t, scope) {
		w, err = b.borrow(ctx, forModules, p)
	} else {
		w, err = b.fork(ctx, p)
	}
	return w, func(plain bool) {
		if !plain {
			w.close()
			return
		}
		b.plain.Store(key, true)
		b.giveBack(forModules, w)
	}, err
}

// isPlain reports whether a task is known to have no action plugin. For a new module it asks an idle
// worker, which costs far less than a fork.
func (b *Bridge) isPlain(ctx context.Context, key string, t Task, scope Scope) bool {
	if plain, known := b.plain.Load(key); known {
		return plain.(bool)
	}
	w := b.takeIdle(forModules)
	if w == nil {
		return false
	}
	defer b.giveBack(forModules, w)
	owners, playbooks := b.Owners()
	request := fields{"op": "plain", "name": t.Name, "collections": t.Collections, "owners": owners, "playbooks": playbooks}
	reply, err := w.do(ctx, b.Limit(), request, scope, nil)
	plain := err == nil && reply.Plain // a new worker reports the error
	b.plain.Store(key, plain)
	return plain
}

// judge completes what a module has returned, as Ansible does.
func judge(got any) (module.Result, error) {
	result := module.Result{}
	all, _ := got.(*jinja.Dict)
	for key, v := range all.All {
		result[fmt.Sprint(key)] = v
	}
	if rc, has := result["rc"]; has && result["failed"] == nil {
		result["failed"] = rc != int64(0) && rc != "0"
	}
	if skipped, has := result["skipped"]; has {
		result["skipped"] = isTrue(skipped)
	}
	result["changed"] = isTrue(result["changed"])
	result["failed"] = isTrue(result["failed"])
	if result["failed"] == false {
		return result, nil
	}
	text := "the module has failed"
	if result["msg"] != nil {
		text, _ = jinja.String(result["msg"])
	}
	for _, stream := range []string{"module_stderr", "module_stdout", "stderr"} {
		if printed, _ := result[stream].(string); printed != "" {
			return result, fmt.Errorf("%s: %s", text, lastLine(printed))
		}
	}
	return result, errors.New(text)
}

// TakeNoLog reports whether an action plugin has asked for its result to be hidden, and removes
// that request from the result.
func TakeNoLog(result module.Result) bool {
	const key = "_ansible_no_log"
	asked, _ := jinja.Truth(result[key])
	delete(result, key)
	return asked
}

// TakeVariables returns the variables that an action plugin has registered, and removes them from the result.
// They are in a mapping for each of Ansible's layers, the weakest first. It may return nil.
func TakeVariables(result module.Result) *jinja.Dict {
	const key = "_ansible_variables"
	layers, _ := result[key].(*jinja.Dict)
	delete(result, key)
	return layers
}

// isTrue reads a flag of a result. Modules in other languages often print it as text.
func isTrue(v any) bool {
	if b, ok := module.Bool(v); ok {
		return b
	}
	b, _ := jinja.Truth(v)
	return b
}
