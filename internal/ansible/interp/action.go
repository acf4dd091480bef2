package interp

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/hostrange"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
)

// action is a module that works on the play instead of on a host.
type action struct {
	module.Module
	run func(c *call, args *module.Args, given *jinja.Dict) (module.Result, error)
	raw []string // parameters that are expressions, and so are not evaluated as templates

	once        bool // it runs on the first host, for all
	includes    bool // it adds tasks
	defines     bool // it sets variables
	addsHosts   bool // or groups
	pure        bool // a lookahead can repeat it exactly
	showsResult bool // its result is shown even if it succeeds
}

func (p *Play) includes(t *project.Task) bool { return p.run.actions[t.Module].includes }

// controlsFlow reports whether the call only decides what runs next, and so has no result to show.
func (c *call) controlsFlow() bool { return c.includes(c.task) || c.task.Module == "meta" }

// checkName refuses a name by which no template could refer to a variable.
func (c *call) checkName(key any) error {
	const rule = "use letters, digits and underscores, and start with a letter"
	name := fmt.Sprint(key)
	switch _, isNumber := key.(int64); {
	case isNumber:
		return c.task.Place.Errorf("Invalid variable name '%s', which is a number: %s", name, rule)
	case !wordscan.IsName(name):
		return c.task.Place.Errorf("Invalid variable name '%s': %s", name, rule)
	case slices.Contains([]string{"true", "True", "false", "False", "none", "None", "not"}, name):
		return c.task.Place.Errorf("Invalid variable name '%s': it is a keyword of Jinja", name)
	}
	return nil
}

// setStats only returns its statistics, which are meant for AWX.
func setStats(c *call, args *module.Args, _ *jinja.Dict) (module.Result, error) {
	args.Require("data")
	data := args.Dict("data")
	for name := range data.All {
		if err := c.checkName(name); err != nil {
			return nil, err
		}
	}
	flag := func(name string, fallback bool) bool {
		on, ok := module.Bool(orElse(args.Value(name), fallback))
		if !ok {
			c.warn(name + " is neither true nor false, and counts as false")
		}
		return on
	}
	stats := jinja.DictOf("data", data, "per_host", flag("per_host", false), "aggregate", flag("aggregate", true))
	return module.Result{"ansible_stats": stats}, nil
}

func setFact(c *call, args *module.Args, given *jinja.Dict) (module.Result, error) {
	facts := &jinja.Dict{}
	empty := true
	for key, v := range given.All {
		name := fmt.Sprint(key)
		if err := c.checkName(key); err != nil {
			return nil, err
		}
		if name != "cacheable" {
			facts.Set(name, c.factValue(name, v))
			empty = false
		}
	}
	if empty {
		return nil, errors.New("set_fact needs at least one name and value")
	}
	cacheable := args.Bool("cacheable", false)
	c.cacheable = cacheable
	present := c.presentFacts(facts)
	c.define(func(s vars.State) vars.State {
		if cacheable {
			s = s.WithFacts(facts)
		}
		for name, v := range facts.All {
			s = s.WithSet(name.(string), v)
		}
		return s
	})
	c.definePresent(present)
	return module.Result{"ansible_facts": facts}, nil
}

// factValue returns what set_fact makes of an argument. Up to 2.18, Ansible made a boolean of a word
// such as "no". The form NAME=no keeps that rule, since it has no other way to write one.
func (c *call) factValue(name string, v any) any {
	if text, ok := v.(string); ok && (c.run.options.LegacyValues || isLiteralPair(c.task, name)) {
		switch strings.ToLower(text) {
		case "yes", "true":
			return true
		case "no", "false":
			return false
		}
	}
	return v
}

// isLiteralPair reports whether an argument is written as NAME=VALUE, without a template.
func isLiteralPair(t *project.Task, name string) bool {
	for _, args := range slices.Backward(t.Args) {
		if n, ok := args.Get(name); ok {
			return t.KeyValue && !n.IsTemplate()
		}
	}
	return false
}

func pause(c *call, args *module.Args, _ *jinja.Dict) (module.Result, error) {
	args.Exclusive("seconds", "minutes")
	length := time.Duration(args.Int("seconds", 0))*time.Second + time.Duration(args.Int("minutes", 0))*time.Minute
	timed := args.Has("seconds") || args.Has("minutes")
	echo := args.Bool("echo", true)
	start := time.Now()
	answer := ""
	err := args.Err()
	switch {
	case err != nil:
	case timed:
		slept, stopped := c.sleep(length, cmp.Or(args.String("prompt"), "pausing for "+length.String()))
		err = classify(stopped)
		if !slept {
			c.message = "would pause for " + length.String()
		}
	case c.onWorker(): // its time is omitted
		err = invalidError{errPause(c.task.Place)}
	default:
		answer, err = c.others.ask(c.walker, cmp.Or(args.String("prompt"), "Press enter to continue"), !echo)
		if err == errNoTerminal {
			c.notice(c.task.Place.String() + ": not pausing, because " + err.Error())
			err = nil
		}
		if !echo {
			c.run.conceal(answer)
		}
		err = cmp.Or(err, classify(c.driver.Sleep(0, c.title(), ""))) // the user may have changed the host
	}
	const layout = "2006-01-02 15:04:05.000000"
	took := time.Since(start)
	return module.Result{
		"user_input": answer, "echo": echo, "rc": 0, "start": start.Format(layout), "stop": start.Add(took).Format(layout),
		"delta": int(took.Seconds()), "stdout": fmt.Sprintf("Paused for %.2f seconds", took.Seconds()), "stderr": "",
	}, err
}

func meta(c *call, args *module.Args, _ *jinja.Dict) (module.Result, error) {
	sc := c.scope.below(c.index + 1)
	switch what := strings.TrimSpace(args.String(module.FreeForm)); what {
	case "noop":
	case "refresh_inventory":
		if err := admitInventoryFiles(c.run, c.view.ControlNode()); err != nil {
			return nil, err
		}
		return nil, c.others.refresh(c.walker)
	case "clear_host_errors":
		if c.tree.Hosts == nil {
			c.notice(c.task.Place.String() + ": clear_host_errors has no effect in a role that a recipe uses")
		} else {
			c.others.clearErrors(c.walker)
		}
	case "flush_handlers":
		if c.scope.handler {
			return nil, invalidError{errors.New("a handler cannot flush handlers")}
		}
		c.followUp = func(w *walker) error {
			if w.inRecipe != nil && w.ahead == nil {
				w.inRecipe.around.Flushed = true
			}
			return w.flush(sc, false)
		}
	case "clear_facts":
		c.define(vars.State.WithoutFacts)
	case "end_host":
		c.followUp = func(w *walker) error {
			w.others.leave(w, "")
			return errEndHost
		}
	case "end_role":
		if c.scope.role() == nil {
			return nil, invalidError{errEndRole}
		}
		c.followUp = func(*walker) error { return errEndRole }
	case "end_play", "end_batch":
		c.followUp = func(w *walker) error {
			w.others.end(w, what == "end_play")
			return errEndHost
		}
	case "reset_connection":
		return nil, classify(c.driver.Reconnect(0))
	}
	return nil, nil
}

func addHost(c *call, args *module.Args, given *jinja.Dict) (module.Result, error) {
	args.Require("name")
	name := args.String("name")
	groups := trimmed(args.Strings("groups"))
	variables := &jinja.Dict{}
	if host, port, err := hostrange.SplitPort(name); err == nil && port != 0 {
		name = host
		variables.Set("ansible_ssh_port", int64(port))
	}
	for key, v := range given.All {
		if p, _ := c.run.modules["add_host"].Param(fmt.Sprint(key)); p.Name != "name" && p.Name != "groups" {
			variables.Set(key, v)
			c.defined = append(c.defined, fmt.Sprint(key))
		}
	}
	if args.Err() != nil {
		return nil, args.Err()
	}
	if err := admitInventoryFiles(c.run, c.view.ControlNode()); err != nil {
		return nil, err
	}
	changed, err := c.others.add(c, &addition{host: name, groups: groups, variables: variables})
	return module.Result{"changed": changed, "add_host": map[string]any{"host_name": name, "groups": groups, "host_vars": variables}}, err
}

func groupBy(c *call, args *module.Args, _ *jinja.Dict) (module.Result, error) {
	args.Require("key")
	group := strings.ReplaceAll(args.String("key"), " ", "-")
	parents := trimmed(args.Strings("parents"))
	if args.Err() != nil {
		return nil, args.Err()
	}
	if err := admitInventoryFiles(c.run, c.view.ControlNode()); err != nil {
		return nil, err
	}
	changed, err := c.others.add(c, &addition{host: c.host, group: group, groups: parents})
	return module.Result{"changed": changed, "add_group": group, "parent_groups": parents}, err
}

func trimmed(texts []string) []string {
	for i, text := range texts {
		texts[i] = strings.TrimSpace(text)
	}
	return texts
}
