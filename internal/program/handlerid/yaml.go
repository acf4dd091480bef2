package handlerid

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Call has the "module" of a task, its arguments and some keywords. Nested keys are joined with dots.
type Call map[string]string

// HasSecret reports whether the digest of the call leaves something out.
func (c Call) HasSecret(hide Hide) bool {
	for name, text := range c {
		if isSecretName(name) || hide.alters(name+"="+text) {
			return true
		}
	}
	return false
}

func isSecretName(name string) bool {
	return slices.ContainsFunc(strings.Split(name, "."), secret.IsCoreName)
}

// YAML describes a handler in that language.
type YAML struct {
	Calls   []Call // its own and those that it includes, with the values of their templates
	Written []Call // the same, as they are written
	Partial bool   // some values are left out, so equal calls may do different things
	Setting Setting

	Home   string // as in [Work]
	Causes []string
	Inputs []Call // the tasks that give the causes their variables, if those have no values yet
}

// Describer is the source of a [program.Interpreted].
type Describer interface {
	Describe(Hide) YAML
}

// OfYAML is like [OfHandler] for a handler of a playbook.
func OfYAML(y YAML, hide Hide) ID {
	action, home := y.keys(hide)
	id := ID{Keys: []string{home}}
	if len(y.Inputs) > 0 {
		id = ID{Keys: []string{stepid.Short(home, stepid.SumOfSet(hide.keysOfCalls(y.Inputs)))}, Accepted: id.Keys}
	}
	return id.With(ID{Keys: y.actionKeys(hide), Accepted: []string{action}})
}

// WithinHome identifies a handler only by its action, its home and its causes together.
func WithinHome(y YAML, hide Hide) (id ID) {
	_, home := y.keys(hide)
	for _, action := range y.actionKeys(hide) {
		id.Keys = append(id.Keys, stepid.Short(action, home))
	}
	return id
}

// actionKeys returns none if the action cannot be compared.
func (y YAML) actionKeys(hide Hide) []string {
	for i, call := range y.Calls {
		if call.HasSecret(hide) {
			return nil
		}
		if call["module"] == "command" {
			y.Setting.addWithoutShell(i, cmp.Or(call["_raw_params"], call["cmd"]))
		}
	}
	return y.Setting.keys("", hide, hide.keyOfCalls(y.Calls))
}

// Summary identifies the calls, the home and the causes together. Hosts store digests of it.
func (y YAML) Summary(hide Hide) string {
	action, home := y.keys(hide)
	return ID{Keys: []string{action, home, y.writtenKey(hide)}}.Note()
}

// OfEmbedded is like [OfYAML] for one that Go code declares.
func OfEmbedded(m program.Marker, y YAML, work Work, hide Hide) ID {
	causes := causesOf(m, work)
	titles := hide.keyOfSet(titlesOf(causes))
	retry := work.acrossFilters(hide, append(hide.keysOfCalls(y.Inputs), hide.keyOfCalls(y.Calls), hide.keyOfSet(y.Causes))...)
	y.Home = work.homeOf(causes, hide)
	y.Causes = append(y.Causes, titles)
	id := OfYAML(y, hide).With(ID{Keys: retry.Keys, Accepted: []string{titles}})
	if y.Partial { // earlier versions have stored this key for a conversion
		id.Accepted = append(id.Accepted, y.writtenKey(hide))
	}
	return id
}

// keys returns the digest that earlier versions have stored for the action, and that of the home and the causes.
func (y YAML) keys(hide Hide) (action, home string) {
	action, causes := hide.keyOfCalls(y.Calls), hide.keyOfSet(y.Causes)
	if y.Partial {
		action = stepid.Short(action, causes)
	}
	return action, stepid.Short(hide(y.Home), causes)
}

func (y YAML) writtenKey(hide Hide) string {
	return stepid.Short("written", hide.keyOfCalls(y.Written))
}

// callOf returns a typed action as a playbook has it, so that pending work outlasts a conversion. It returns
// nil if no module is equivalent.
func callOf(action tasks.Action) (call Call) {
	user, inner := program.UserOf(action)
	switch a := inner.(type) {
	case systemd.Restart:
		call = callOf(service.Action{Name: string(a), State: service.Restarted})
	case systemd.Reload:
		call = callOf(service.Action{Name: string(a), State: service.Reloaded})
	case systemd.DaemonReload:
		call = callOf(service.Action{DaemonReload: true})
	case service.Action:
		call = Call{"module": "service", "name": a.Name, "state": string(a.State), "daemon_reload": strconv.FormatBool(a.DaemonReload)}
		if a.Enable {
			call["enabled"] = "true"
		}
	case command.Action:
		call = callOfCommand(command.Exec{Line: string(a.Script), Shell: "/bin/sh", Directory: a.Directory, Environment: a.Environment})
		user = cmp.Or(a.User, user)
	case command.Exec:
		call = callOfCommand(a)
	default:
		return nil
	}
	call["become_user"] = user
	return call
}

func callOfCommand(e command.Exec) Call {
	call := Call{"module": "command", "cmd": e.Line, "executable": e.Shell, "chdir": e.Directory, "creates": e.Creates, "removes": e.Removes}
	for i, arg := range e.Args {
		call["argv."+strconv.Itoa(i)] = arg
	}
	for name, text := range e.Environment {
		call["environment."+name] = text
	}
	return call
}

func (hide Hide) keyOfCalls(calls []Call) string { return stepid.Short(hide.keysOfCalls(calls)...) }

func (hide Hide) keysOfCalls(calls []Call) (keys []string) {
	for _, call := range calls {
		var pairs []string
		for name, text := range call {
			pairs = append(pairs, canonical(name, strings.TrimSpace(text)))
		}
		keys = append(keys, hide.keyOfSet(slices.DeleteFunc(pairs, func(pair string) bool { return pair == "" })))
	}
	return keys
}

// canonical returns one spelling for an entry of a [Call], or "" for a default or a secret.
func canonical(name, text string) string {
	if text == "" || isSecretName(name) {
		return ""
	}
	switch name {
	case "_raw_params":
		name = "cmd"
	case "unit", "service":
		name = "name"
	case "enabled", "daemon_reload", "daemon-reload":
		on, _ := value.ParseBool(text)
		name = strings.ReplaceAll(name, "-", "_")
		text = strconv.FormatBool(on)
	}
	pair := name + "=" + text
	switch pair {
	case "module=systemd", "module=systemd_service":
		return "module=service"
	case "module=shell":
		return "module=command"
	case "become_user=root", "executable=/bin/sh", "daemon_reload=false", "scope=system", "use=auto":
		return ""
	}
	return pair
}
