package observe

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// Definition is a play, a block or a task as it is written, for callback plugins. It holds the same types
// as [Result.Values].
type Definition = map[string]any

// Definer makes definitions. It evaluates no template, so it cannot reveal what one would read. The functions
// are required.
type Definer struct {
	Mask     Mask
	IsSecret func(variable string) bool // besides those that are named like one
	Unlogged map[string]bool            // the variables that only tasks with no_log use
}

// Value returns a variable, or the value of a keyword, without its secrets.
func (d Definer) Value(name string, n value.Node) any {
	if d.IsSecret(name) && n.Kind != value.Null && n.Kind != value.Boolean {
		return secret.Placeholder
	}
	if d.Unlogged[name] {
		d.Mask = withoutUnusual(d.Mask)
	}
	n = n.Typed()
	return d.masked(markUnsafe(n, n.Plain(name, true)))
}

// unsafeText is a text that must not be evaluated. [Definer.masked] gives it the form that Ansible's JSON has for that.
type unsafeText string

// markUnsafe wraps each text that only looks like a template. Plain is the node's value.
// A template from a dynamic inventory counts too, since a callback would evaluate it without hrun's restrictions.
func markUnsafe(n value.Node, plain any) any {
	switch v := plain.(type) {
	case string:
		isTrusted := n.IsTemplate() && n.Form != value.FinalText && !n.Place.Generated
		if looksLikeTemplate(v) && !isTrusted {
			return unsafeText(v)
		}
	case []any:
		for i, item := range n.Items {
			v[i] = markUnsafe(item, v[i])
		}
	case map[string]any:
		latest := map[string]value.Node{} // a key may be written twice
		for _, e := range n.Pairs {
			latest[e.Key] = e.Value
		}
		for key, item := range v {
			v[key] = markUnsafe(latest[key], item)
		}
	}
	return plain
}

func looksLikeTemplate(text string) bool {
	return strings.Contains(text, "{{") || strings.Contains(text, "{%") || strings.Contains(text, "{#") || strings.HasPrefix(text, "#jinja2:")
}

// withoutUnusual also hides each text that a run would take for a secret if a task with no_log had printed it.
func withoutUnusual(mask Mask) Mask {
	return func(text string) string {
		if len(secret.Unlogged.Secrets(text)) > 0 {
			return secret.Placeholder
		}
		return mask(text)
	}
}

func (d Definer) masked(plain any) any {
	switch v := plain.(type) {
	case string:
		return redact.Code(d.Mask(v))
	case unsafeText:
		return map[string]any{"__ansible_unsafe": d.masked(string(v))}
	case json.Number:
		if text := d.Mask(v.String()); text != v.String() {
			return text
		}
	case []any:
		for i := range v {
			v[i] = d.masked(v[i])
		}
	case map[string]any:
		pairs := make(map[string]any, len(v))
		for key, item := range v {
			pairs[d.Mask(key)] = d.masked(item)
		}
		return pairs
	}
	return plain
}

// Variables merges mappings, of which the last is the strongest.
func (d Definer) Variables(mappings ...value.Node) map[string]any {
	all := map[string]any{}
	for _, m := range mappings {
		for _, e := range m.Pairs {
			all[d.Mask(e.Key)] = d.Value(e.Key, e.Value)
		}
	}
	return all
}

func (d Definer) list(nodes []value.Node) []any {
	all := []any{}
	for _, n := range nodes {
		all = append(all, d.Value("", n))
	}
	return all
}

// add sets the keywords that are written.
func (d Definer) add(keywords Definition, single map[string]*value.Node, lists map[string][]value.Node) {
	for name, n := range single {
		if n != nil {
			keywords[name] = d.Value("", *n)
		}
	}
	for name, nodes := range lists {
		if len(nodes) > 0 {
			keywords[name] = d.list(nodes)
		}
	}
}

// MayHide reports whether no_log may be in effect.
func MayHide(k *project.Keywords) bool {
	if k.NoLog == nil {
		return false
	}
	return k.NoLog.Kind != value.Boolean || k.NoLog.Plain("", false) == true
}

// common returns the definition of what plays and tasks share, and its keywords.
func (d Definer) common(k *project.Keywords) (whole, keywords Definition) {
	keywords = Definition{"name": d.Mask(k.Name)}
	d.add(keywords, map[string]*value.Node{
		"become": k.Become, "become_user": k.BecomeUser, "become_method": k.BecomeMethod, "connection": k.Connection,
		"remote_user": k.RemoteUser, "port": k.Port, "delegate_to": k.DelegateTo, "delegate_facts": k.DelegateFacts,
		"run_once": k.RunOnce, "throttle": k.Throttle, "timeout": k.Timeout, "check_mode": k.CheckMode, "diff": k.Diff,
		"no_log": k.NoLog, "ignore_errors": k.IgnoreErrors, "ignore_unreachable": k.IgnoreUnreachable, "any_errors_fatal": k.AnyErrorsFatal,
	}, map[string][]value.Node{"notify": k.Notify})
	tags, _ := project.TagNames(k.Tags, nil)
	written := []any{}
	for _, tag := range slices.Compact(slices.Sorted(slices.Values(tags))) {
		written = append(written, d.Mask(tag))
	}
	keywords["tags"] = written
	if !MayHide(k) {
		d.add(keywords, nil, map[string][]value.Node{"when": k.When, "environment": k.Environment})
	}
	whole = Definition{"keywords": keywords, "file": "", "line": k.Place.Line}
	if k.Place.File != "" {
		whole["file"] = paths.Abs(k.Place.File)
	}
	return whole, keywords
}

// Task defines a call of a module, given its keywords with the inherited ones. The role may be nil.
func (d Definer) Task(t *project.Task, k *project.Keywords, role *project.Role, handler bool) Definition {
	whole, keywords := d.common(k)
	whole["module"] = t.Module
	whole["handler"] = handler
	whole["role"] = defineRole(role)
	keywords["action"] = d.Mask(t.Action)
	d.add(keywords, map[string]*value.Node{"register": t.Register, "retries": t.Retries, "delay": t.Delay, "async_val": t.Async, "poll": t.Poll},
		map[string][]value.Node{"listen": t.Listen})
	if t.Loop != nil && t.Loop.Lookup != "" {
		keywords["loop_with"] = t.Loop.Lookup
	}
	if MayHide(k) {
		if t.Loop != nil {
			keywords["loop"] = secret.Placeholder
		}
		return whole
	}
	keywords["args"] = d.Variables(t.Args...)
	if t.Vars != nil {
		keywords["vars"] = d.Variables(*t.Vars)
	}
	if t.Loop != nil {
		keywords["loop"] = d.Value("", t.Loop.Items)
	}
	d.add(keywords, nil, map[string][]value.Node{"until": t.Until, "changed_when": t.ChangedWhen, "failed_when": t.FailedWhen})
	return whole
}

func defineRole(r *project.Role) Definition {
	if r == nil {
		return nil
	}
	return Definition{"name": r.Name, "collection": r.Collection, "dir": paths.Abs(r.Dir)}
}

// Play defines a play with its tasks, as far as they are known before it runs.
func (d Definer) Play(p *project.Play) Definition {
	whole, keywords := d.common(&p.Keywords)
	d.add(keywords, map[string]*value.Node{
		"order": p.Order, "strategy": p.Strategy, "max_fail_percentage": p.MaxFailPercentage, "force_handlers": p.ForceHandlers, "gather_facts": p.GatherFacts,
	}, map[string][]value.Node{"vars_files": p.VarsFiles})
	if p.Vars != nil {
		keywords["vars"] = d.Variables(*p.Vars)
	}
	for name, tasks := range map[string][]*project.Task{"pre_tasks": p.PreTasks, "roles": p.Roles, "tasks": p.Tasks, "post_tasks": p.PostTasks, "handlers": p.Handlers} {
		whole[name] = d.tasks(tasks, &p.Keywords, nil, name == "handlers")
	}
	return whole
}

func (d Definer) tasks(tasks []*project.Task, outer *project.Keywords, role *project.Role, handlers bool) (all []Definition) {
	for _, t := range tasks {
		k := t.Within(outer)
		if t.Block == nil {
			all = append(all, d.Task(t, &k, role, handlers))
			continue
		}
		inner := role
		if t.Role != nil {
			inner = t.Role
		}
		all = append(all, Definition{"role": defineRole(inner), "sections": Definition{
			"block":  d.tasks(t.Block.Tasks, &k, inner, handlers),
			"rescue": d.tasks(t.Block.Rescue, &k, inner, handlers),
			"always": d.tasks(t.Block.Always, &k, inner, handlers),
		}})
	}
	return all
}
