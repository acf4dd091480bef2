package services

import (
	"cmp"
	"errors"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }
func since(start time.Time) int   { return int(time.Since(start) / time.Second) }

func waitForConnection(c *module.Call) (module.Result, error) {
	delay, timeout := c.Int("delay", 0), c.Int("timeout", 600)
	start, err := time.Now(), c.Err()
	if err == nil {
		err = c.Sleep(seconds(delay))
	}
	if err == nil {
		err = c.Reconnect(seconds(timeout))
	}
	return module.Result{"changed": false, "elapsed": since(start)}, err
}

// awaited is what wait_for waits for.
type awaited struct {
	name  string    // follows "Timeout when waiting for"
	holds sh.Script // exits with 0 once it is there
	read  func(patient bool, offset int) sh.Script
}

func readAwaited(c *module.Call, state string) awaited {
	path, gone := c.String("path"), state == "stopped" || state == "absent"
	p := port{cmp.Or(c.String("host"), "127.0.0.1"), c.Int("port", 0), max(c.Int("connect_timeout", 5), 1)}
	switch {
	case path != "" && p.number != 0:
		c.Invalid("port and path are mutually exclusive")
	case path != "" && (state == "stopped" || state == "drained"):
		c.Invalid("state=%s applies to a port; for a path, use present or absent", state)
	case c.Has("exclude_hosts") && state != "drained":
		c.Invalid("exclude_hosts works only with state=drained")
	case p.number < 0 || p.number > 65535 || p.number == 0 && state == "drained":
		c.Invalid("port must be between 1 and 65535")
	case strings.HasPrefix(p.host, "-") || strings.ContainsAny(p.host, " \t\n/"):
		c.Invalid("%q is not a valid host name", p.host)
	case path != "" && gone:
		return awaited{name: path + " to be absent", holds: login.Directory + "[ ! -e " + login.Word(path) + " ]"}
	case path != "":
		read := func(_ bool, offset int) sh.Script { return readPiece(path, offset) }
		return awaited{name: "file " + path, holds: login.Directory + "[ -e " + login.Word(path) + " ]", read: read}
	case state == "drained":
		return awaited{name: p.String() + " to drain", holds: p.drained(c)}
	case p.number != 0 && gone:
		return awaited{name: p.String() + " to stop", holds: p.look(true)}
	case p.number != 0:
		return awaited{name: p.String(), holds: p.look(false), read: p.read}
	}
	return awaited{}
}

var errTimeout = errors.New("timed out")

func waitFor(c *module.Call) (module.Result, error) {
	state := c.Choice("state", "started", "absent", "drained", "present", "stopped")
	delay, timeout, every := max(c.Int("delay", 0), 0), max(c.Int("timeout", 300), 0), max(c.Int("sleep", 1), 0)
	a, pattern := readAwaited(c, state), c.String("search_regex")
	re, err := pyregexp.Compile(pattern, pyregexp.Multiline)
	if err != nil {
		c.Invalid("search_regex: %w", err)
	}
	if err := c.Err(); err != nil {
		return nil, err
	}
	result := module.Result{
		"changed": false, "state": state, "port": nil, "path": c.Value("path"), "search_regex": c.Value("search_regex"),
		"match_groups": []any{}, "match_groupdict": map[string]any{},
	}
	if c.Has("port") {
		result["port"] = c.Int("port", 0)
	}
	var o module.Outcome
	start := time.Now()
	switch err = c.Sleep(seconds(delay)); {
	case err != nil:
	case a.holds == "":
		err = c.Sleep(seconds(timeout))
	case pattern != "" && a.read != nil:
		a.name = "search string " + pattern + " in " + strings.TrimPrefix(a.name, "file ")
		o, err = search(c, a, re, result, every, seconds(timeout-delay))
	default:
		o, err = c.Do(Until{
			Name: strings.Join(strings.Fields(a.name), " "), Holds: a.holds, Path: c.String("path"),
			Within: seconds(max(timeout-delay, 1)), Every: max(seconds(every), 100*time.Millisecond),
		})
		if err != nil && o.Status == 1 && strings.Contains(o.Stderr, "timed out after ") {
			err = errTimeout
		}
	}
	switch {
	case err == errTimeout:
		return module.Result{"changed": false, "elapsed": max(since(start), timeout)}, errors.New(cmp.Or(c.String("msg"), "Timeout when waiting for "+a.name))
	case err != nil || o.Planned:
		return module.Result{"changed": false}, err
	}
	result["elapsed"] = since(start)
	return result, nil
}

func groups(re *pyregexp.Regexp, m *pyregexp.Match) (all []any, named *jinja.Dict) {
	all, named = make([]any, re.Groups()), jinja.DictOf()
	for i := range all {
		if m.Has(i + 1) {
			all[i] = m.Group(i + 1)
		}
	}
	for _, name := range re.Names() {
		i, _ := re.GroupIndex(name)
		named.Set(name, all[i-1])
	}
	return all, named
}
