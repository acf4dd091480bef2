package facts

import (
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const keyNotFound = "the key could not be found"

// entries reads a database of the name service switch.
type entries struct {
	Database, Key, Service string
	Required               bool
}

func (e entries) String() string { return strings.TrimSpace("getent " + e.Database + " " + e.Key) }

func (e entries) Probe() sh.Script {
	var args []string
	if e.Service != "" {
		args = []string{"-s", e.Service}
	}
	if strings.HasPrefix(e.Key, "-") {
		args = append(args, "--")
	}
	args = append(args, e.Database)
	if e.Key != "" {
		args = append(args, e.Key)
	}
	return sh.Accept(sh.Cmd("getent", args...), 2)
}

func (e entries) Sample() (before, after string) { return e.Key + ":x\n", e.Key + ":x\n" }

func (e entries) Plan(got string) (tasks.Change, error) {
	switch {
	case e.Key == "":
		return tasks.Change{Tentative: "an earlier task may add entries"}, nil
	case got != "":
		return tasks.Change{}, nil
	case e.Required:
		return tasks.Change{}, errors.New(keyNotFound)
	}
	return tasks.Change{Tentative: "an earlier task may add the entry"}, nil
}

func getent(c *module.Call) (module.Result, error) {
	c.Require("database")
	e := entries{Database: c.String("database"), Key: c.String("key"), Service: c.String("service"), Required: c.Bool("fail_key", true)}
	separator := c.String("split")
	if c.Has("split") && separator == "" {
		return nil, errors.New("split must not be empty")
	}
	if separator == "" && slices.Contains([]string{"passwd", "shadow", "group", "gshadow"}, e.Database) {
		separator = ":"
	}
	o, err := c.Do(e)
	if err != nil {
		return nil, err
	}
	found, records := &jinja.Dict{}, map[string][]any{}
	result := module.Result{"ansible_facts": object{"getent_" + e.Database: found}}
	if o.After == "" && e.Key != "" {
		found.Set(e.Key, nil)
		result["msg"] = keyNotFound
	}
	for _, line := range lines(o.After) {
		w := either(separator == "", strings.Fields(line), strings.Split(line, separator))
		if len(w) == 0 {
			continue
		}
		if strings.HasSuffix(e.Database, "shadow") && len(w) > 1 && strings.Contains(w[1], "$") {
			c.Conceal(w[1])
		}
		all := append(records[w[0]], jinja.FromGo(w[1:]))
		records[w[0]] = all
		found.Set(w[0], either[any](len(all) == 1, all[0], all))
	}
	return result, nil
}
