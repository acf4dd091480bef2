package files

import (
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks"
)

func runFile(c *module.Call) (module.Result, error) {
	c.Require("path")
	p, src := pathArg(c, "path"), pathArg(c, "src")
	state := c.Choice("state", "", "absent", "directory", "file", "hard", "link", "touch")
	var a fileattr.Attributes
	if state != "absent" {
		a = filecall.Read(c.Args)
	}
	follow, force, recurse, times := c.Bool("follow", true), c.Bool("force", false), c.Bool("recurse", false), timesOf(c, state == "touch")
	if state == "" && recurse {
		state = "directory"
	}
	if recurse && (a.Flags != "" || slices.Contains(a.Context[:], "_default")) {
		c.Unsupported("recurse is not supported with attributes, or with an SELinux context of _default")
	}
	switch {
	case c.Err() != nil:
		return nil, c.Err()
	case recurse && state != "directory":
		return failed(failf("recurse works only with state=directory").with("path", p.Name))
	case src.Name != "" && state != "link" && state != "hard" && state != "":
		return failed(failf(needsLinkState).with("path", p.Name))
	case state == "" && src.Name != "":
		state = "link"
	}
	var task tasks.Task
	key := "path"
	switch state {
	case "absent":
		task = removal{Path: p}
	case "directory":
		task = directory{Path: p, Attributes: a, Times: times, Follow: follow, Recurse: recurse}
	case "link":
		key, task = "dest", symlink{Path: p, Target: src, Attributes: a, Times: times, Follow: follow, Force: force, Implied: !c.Has("state")}
	case "hard":
		key, task = "dest", hardLink{Path: p, Source: src, Into: path.Base(src.Name), Attributes: a, Times: times, Force: force}
	case "touch":
		key = "dest"
		fallthrough
	default:
		task = existing{Path: p, State: state, Attributes: a, Times: times, Follow: follow}
	}
	var inside map[string]any
	if state == "absent" && c.Diff {
		var err error
		if inside, err = pathContent(c, p); err != nil {
			return nil, err
		}
	}
	c.Sole = true
	o, err := c.Do(task)
	if err != nil {
		return failed(err)
	}
	result := fileResult(key, state, src.Name, o)
	if before, _, known := looked(o); !known && c.DryRun && before.Exists() && before.Kind != hostfile.Link {
		before.Describe(result) // it stays as it is
	}
	if diff, ok := result["diff"].(map[string]any); !c.Diff {
		delete(result, "diff")
	} else if ok && inside != nil {
		diff["before"].(map[string]any)["path_content"] = inside
	}
	return result, nil
}

func fileResult(key, state, src string, o module.Outcome) module.Result {
	before, after, known := looked(o)
	if !known {
		after = before // as in Ansible's check mode
	}
	name, status := after.Path, after.Status
	if after.Kind == hostfile.Link && after.Final.At != after.At && (state == "file" || state == "directory") {
		name, status = after.Final.At, after.Final
	}
	diff := attributeDiff(before, after, o)
	result := module.Result{key: name, "diff": diff}
	if known && !after.Dangling {
		status.Describe(result)
	}
	if state != "" && state != "file" && (before.Final.State() != state && state != "link" || state == "link" && before.Kind != hostfile.Link) && o.Changed {
		diff["before"].(map[string]any)["state"], diff["after"].(map[string]any)["state"] = before.State(), state
	}
	switch {
	case !known && state == "touch" && before.Kind != hostfile.Link && before.Exists():
		result["state"] = before.State()
	case !known && state == "touch" && !before.Exists():
		result["state"] = "file"
	case !known && state == "directory" && before.Kind != hostfile.Link:
		result["state"] = state
	}
	switch {
	case state == "absent":
		result["state"] = state
		if !o.Changed {
			delete(result, "diff")
		}
	case key == "dest" && state != "touch", state == "" && after.Kind == hostfile.Link:
		result["src"], result["dest"] = src, name
		if known && after.Kind == hostfile.Link {
			result["src"] = after.Target
		}
	}
	return result
}
