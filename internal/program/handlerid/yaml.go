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

// YAML describes a handler in that language.
type YAML struct {
	Calls   []Call // its own and those that it includes, with the values of their templates
	Written []Call // the same, as they are written
	Partial bool   // some values are left out, so equal calls may do different things

	Home   string // as in [Work]
	Causes []string
}

// Describer is the source of a [program.Interpreted].
type Describer interface {
	Describe(Hide) YAML
}

// OfYAML is like [OfHandler] for a handler of a playbook.
func OfYAML(y YAML, hide Hide) ID {
	return ID{Keys: y.keys(hide), Offered: []string{y.writtenKey(hide)}}
}

// OfEmbedded is like [OfYAML] for one that Go code declares.
func OfEmbedded(m program.Marker, y YAML, work Work, hide Hide) ID {
	causes := causesOf(m, work)
	titles := hide.keyOfSet(titlesOf(causes))
	y.Home = work.homeOf(causes, hide)
	y.Causes = append(y.Causes, titles)
	id := ID{Keys: y.keys(hide), Accepted: []string{titles}}
	if y.Partial { // a conversion renames the causes, so only the text is left to go by
		id.Accepted = append(id.Accepted, y.writtenKey(hide))
	}
	return id
}

func (y YAML) keys(hide Hide) []string {
	action, causes := hide.keyOfCalls(y.Calls), hide.keyOfSet(y.Causes)
	if y.Partial {
		action = stepid.Short(action, causes)
	}
	return []string{action, stepid.Short(hide(y.Home), causes)}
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

func (hide Hide) keyOfCalls(calls []Call) string {
	var keys []string
	for _, call := range calls {
		var pairs []string
		for name, text := range call {
			pairs = append(pairs, canonical(name, strings.TrimSpace(text)))
		}
		keys = append(keys, hide.keyOfSet(slices.DeleteFunc(pairs, func(pair string) bool { return pair == "" })))
	}
	return stepid.Short(keys...)
}

// canonical returns one spelling for an entry of a [Call], or "" for a default or a secret.
func canonical(name, text string) string {
	if text == "" || slices.ContainsFunc(strings.Split(name, "."), secret.IsCoreName) {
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
