package interp_test

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/launch"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The modules for files and facts are replaced, since only a shell can answer their probes. Those for
// commands are the real ones. Any other module finds its host in sync.

type implementation = func(*module.Call) (module.Result, error)

func fakeModules() map[string]implementation {
	return map[string]implementation{
		"copy": fakeCopy, "template": fakeTemplate, "file": fakeFile, "stat": fakeStat, "slurp": fakeSlurp,
		"setup": setupIn("UTC"), "gather_facts": setupIn("UTC"), "ping": fakePing,
	}
}

// The states of a path, besides isFile followed by the content.
const (
	isAbsent    = "absent"
	isDirectory = "directory"
	isFile      = "file:"
)

// pathTask gives a path a state. Without one, it only reads.
type pathTask struct{ path, want string }

func (t pathTask) String() string   { return "path " + t.path + " " + t.want }
func (t pathTask) Probe() sh.Script { return sh.Cmd("look", t.path) }

func (t pathTask) Edit(string) (program.Edit, bool) { return program.Edit{Path: t.path}, true }

func (t pathTask) Plan(got string) (c tasks.Change, _ error) {
	if t.want != "" && t.want != got {
		c.Steps = []tasks.Step{{Was: got, Want: t.want, Do: "write", Preview: "validate"}}
	}
	return c, nil
}

func (t pathTask) Effects(string) effect.Effects {
	if t.want == "" {
		return effect.Effects{Reads: effect.Path.Of(t.path)}
	}
	return effect.Manages(effect.Path.Of(t.path))
}

func manage(c *module.Call, path, want string) (module.Result, error) {
	c.Sole = true
	_, err := c.Do(pathTask{path, want})
	return module.Result{"dest": path}, err
}

func fakeCopy(c *module.Call) (module.Result, error) {
	if !c.Has("src") {
		c.Require("content")
		return manage(c, c.String("dest"), isFile+c.String("content"))
	}
	source, err := c.Find("files", c.String("src"))
	if err != nil {
		return nil, err
	}
	content, _, err := c.Read(source)
	if err != nil {
		return nil, err
	}
	return manage(c, c.String("dest"), isFile+string(content))
}

func fakeTemplate(c *module.Call) (module.Result, error) {
	source, err := c.Find("templates", c.String("src"))
	if err != nil {
		return nil, err
	}
	text, err := c.Render(source, nil)
	if err != nil {
		return nil, err
	}
	return manage(c, c.String("dest"), isFile+text)
}

func fakeFile(c *module.Call) (module.Result, error) {
	states := map[string]string{"absent": isAbsent, "directory": isDirectory, "touch": isFile}
	if states[c.String("state")] == "" {
		o, err := c.Do(pathTask{path: c.String("path")})
		if err == nil && o.Before == isAbsent {
			err = errors.New("the file is absent")
		}
		return nil, err
	}
	return manage(c, c.String("path"), states[c.String("state")])
}

func fakeStat(c *module.Call) (module.Result, error) {
	o, err := c.Do(pathTask{path: c.String("path")})
	return module.Result{"stat": map[string]any{"exists": o.Before != isAbsent}}, err
}

func fakeSlurp(c *module.Call) (module.Result, error) {
	o, err := c.Do(pathTask{path: c.String("src")})
	return module.Result{"content": base64.StdEncoding.EncodeToString([]byte(strings.TrimPrefix(o.Before, isFile)))}, err
}

func fakePing(c *module.Call) (module.Result, error) {
	_, err := c.Do(program.Declaration{})
	return module.Result{"ping": cmp.Or(c.String("data"), "pong")}, err
}

const isoTime = "2006-01-02T15:04:05.000000Z"

// clockTask reads the time.
type clockTask struct{ program.Declaration }

// setupIn returns the module setup for a host in a time zone.
func setupIn(zone string) implementation {
	return func(c *module.Call) (module.Result, error) {
		o, err := c.Do(clockTask{})
		now, _ := time.Parse(time.RFC3339Nano, o.Before)
		return module.Result{"ansible_facts": map[string]any{
			"module_setup": true, "ansible_local": map[string]any{}, "ansible_system": "Linux", "gather_subset": c.Strings("gather_subset"),
			"ansible_date_time": map[string]any{"iso8601_micro": now.Format(isoTime), "iso8601_basic": now.Format("20060102T150405.000000"), "tz": zone, "tz_offset": ""},
		}}, err
	}
}

// bare returns a task without its environment, and as one that the fake host knows if it can.
func bare(t tasks.Task) tasks.Task {
	switch t := t.(type) {
	case interface{ Inner() tasks.Task }:
		return bare(t.Inner())
	case interface{ Action() tasks.Action }:
		return launch.Process{Declared: launch.Declared{Line: string(t.Action().Do())}}
	case command.Run:
		return launch.Process{Declared: launch.Declared{Line: string(t.Script)}}
	case file.Content:
		return pathTask{t.Path, isFile + t.Body}
	}
	return t
}

// environmentOf returns the variables that the scripts of a step start with.
func environmentOf(s *program.Step) map[string]string {
	all := map[string]string{}
	if t, ok := s.Task.(interface{ Exports() sh.Script }); ok {
		words, _ := shellwords.Split(string(t.Exports()), false)
		for _, word := range words {
			if name, text, ok := strings.Cut(word, "="); ok {
				all[name] = text
			}
		}
	}
	return all
}

// plan returns what a step would do.
func (d *driver) plan(s *program.Step) (program.Outcome, error) {
	t := bare(s.Task)
	got := d.probe(t)
	change, err := t.Plan(got)
	if err != nil {
		return program.Outcome{}, &program.Failure{Err: err}
	}
	differs := !change.Empty()
	return program.Outcome{Changed: differs, Planned: differs, Exact: differs && !change.Always, Before: got, After: got, Change: change}, nil
}

func (d *driver) probe(t tasks.Task) string {
	disk := disk{d.engine.dir}
	switch t := t.(type) {
	case pathTask:
		return disk.state(t.path)
	case clockTask:
		return time.Now().UTC().Format(time.RFC3339Nano)
	case program.Marker:
		if _, pending := d.engine.pending[d.Host()][t.Name]; pending {
			return program.Pending
		}
	case launch.Process:
		if t.Declared.Creates != "" && disk.state(t.Declared.Creates) != isAbsent {
			return launch.Created
		}
		if t.ReadOnly {
			p := disk.run(t.Declared.Line)
			return fmt.Sprintf("%s\n%s\x00%s\n%d", launch.Due, p.stdout, p.stderr, p.status)
		}
		return launch.Due
	}
	if strings.HasPrefix(t.String(), "fact ") { // of a Go role
		return disk.run(string(t.Probe())).stdout
	}
	_, inSync := t.(tasks.Sampler).Sample()
	return inSync
}

// change carries out a step that is planned.
func (d *driver) change(s *program.Step, o *program.Outcome) (err error) {
	disk := disk{d.engine.dir}
	o.Planned = false
	o.Exact = false
	o.Start = time.Now()
	o.End = o.Start
	var p process
	switch t := bare(s.Task).(type) {
	case pathTask:
		err = disk.set(t.path, t.want)
		o.Changed = err == nil
	case launch.Process:
		p = disk.run(os.Expand(t.Declared.Line, func(name string) string { return environmentOf(s)[name] }))
	case program.Marker:
		p = disk.run(string(t.Action.Do()))
		if p.status == 0 {
			delete(d.host.unclaimed, t.Name)
			delete(d.engine.pending[d.Host()], t.Name)
		}
	}
	if s.Timeout > 0 && p.took > s.Timeout {
		return &program.Failure{Err: errors.New("timed out"), Timeout: s.Timeout}
	}
	o.Status, o.Stdout, o.Stderr = p.status, p.stdout, p.stderr
	if p.status != 0 {
		err = fmt.Errorf("exit status %d", p.status)
	}
	if err != nil {
		return &program.Failure{Err: err}
	}
	return nil
}
