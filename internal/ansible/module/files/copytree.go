package files

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/text/newfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// copyLocalTree copies a directory, or only its contents. Each file is a task of its own,
// with its own diff, and their probes are answered together. Directories that hold files get
// their attributes only when they are created.
func copyLocalTree(c *module.Call, p put, tree localTree, contents bool) (module.Result, error) {
	items, err := tree.items(c)
	if err != nil {
		return nil, err
	}
	top := filepath.Base(tree.Root)
	if contents {
		top = ""
	}
	p.Writer.Parents = true
	var files, directories, links []tasks.Task
	occupied := map[string]bool{}
	for _, it := range items {
		for dir := it.Name; it.Kind == hostfile.Regular && dir != "."; occupied[dir] = true {
			dir = path.Dir(dir)
		}
	}
	for _, it := range items {
		dest := below(p.Dest, path.Join(top, it.Name))
		switch it.Kind {
		case hostfile.Regular:
			one := p
			one.Dest, one.Into, one.Body = dest, path.Base(it.Name), it.Body
			if p.Preserve {
				if err := c.ControlNode.Admit(filepath.Join(tree.Root, it.Name), planinput.Mode); err != nil {
					return nil, err
				}
				one.Writer.Attributes.Mode = fileattr.Exactly(it.Mode)
			}
			files = append(files, one)
		case hostfile.Link:
			links = append(links, symlink{Path: dest, Target: hostfile.Path{Below: it.Target}, Force: true, Parents: true, Attributes: owners(p.Writer.Attributes)})
		case hostfile.Directory:
			if !occupied[it.Name] {
				directories = append(directories, directory{Path: dest, Follow: true, Attributes: p.Writer.Directories})
			}
		}
	}
	if len(files) == 1 && len(directories)+len(links) == 0 {
		return doPut(c, files[0].(put), tree.Root)
	}
	if o, err := c.Do(parts(slices.Concat(files, directories, links))...); err != nil {
		return putResult(p, tree.Root, false, o, err)
	}
	return module.Result{"dest": strings.TrimSuffix(p.Dest.Name, "/") + "/", "src": tree.Root}, nil
}

// copyRemoteTree copies a directory of the host. What it writes has the mode of its source. The
// argument mode concerns only the target: dest, or the copy in it if dest is a directory already or
// ends in a slash.
func copyRemoteTree(c *module.Call, p put, src hostfile.Path, target hostfile.File, follow bool) (module.Result, error) {
	slash := strings.HasSuffix(p.Dest.Name, "/")
	top := path.Base(src.Name)
	if strings.HasSuffix(src.Name, "/") {
		top = ""
	}
	named := p.Dest
	if top != "" && (slash || p.named(top).look().Entered(target)) {
		named = below(p.Dest, top)
	}
	var all []tasks.Task
	if slash && !target.Exists() {
		all = append(all, directory{Path: p.Dest, Follow: true, Attributes: p.Writer.Directories, OnlyNew: true})
	}
	switch {
	case p.Checksum != "":
		return failed(failf("checksum is that of a file, but %s is a directory", src))
	case p.Keep && (target.Exists() || slash && top == ""):
		result := module.Result{"dest": target.Path, "src": src.Name, "msg": "file already exists", "changed": false}
		target.Describe(result)
		if len(all) > 0 {
			_, err := c.Do(all...)
			return result, err
		}
		return result, nil
	case target.Orphan && !slash:
		// A task says so, since it waits if a planned change may create the directory.
		all = append(all, existing{Path: hostfile.Path{Name: path.Dir(p.Dest.Name)}, State: "directory", Follow: true})
	}
	items, err := doer(c.Do).items(src, follow)
	if err != nil {
		return failed(err)
	}
	a, fresh := owners(p.Writer.Attributes), !target.Exists() && (top != "" || !slash)
	if top != "" && named == p.Dest {
		all = append(all, directory{Path: p.Dest, Follow: true, OnlyNew: true})
	}
	for _, it := range items {
		dest, mode := below(p.Dest, path.Join(top, it.Name)), fileattr.Exactly(it.Mode)
		switch it.Kind {
		case hostfile.Regular:
			source := hostfile.Status{Mode: it.Mode, UID: it.Owner.UID, GID: it.Owner.GID}
			p.warnOfSetID(c, path.Join(src.Name, it.Name), source)
			all = append(all, put{
				Dest: dest, Into: path.Base(it.Name), Body: it.Body, Follow: p.Follow, NewMode: fileattr.Exactly(p.cloneMode(source)), Remode: true,
				Writer: writer{Attributes: a, Parents: true, Backup: p.Writer.Backup, Verify: p.Writer.Verify, Clone: fresh},
			})
		case hostfile.Link:
			all = append(all, symlink{Path: dest, Target: hostfile.Path{Below: it.Target}, Force: true, Parents: true, Attributes: a})
		case hostfile.Directory:
			all = append(all, directory{Path: dest, Follow: true, Attributes: a, NewMode: mode})
		}
	}
	o, err := c.Do(append(parts(all), directory{Path: named, Follow: true, Attributes: p.Writer.Attributes})...)
	if err != nil {
		return putResult(p, src.Name, false, o, err)
	}
	before, after, _ := looked(o)
	result := module.Result{"dest": before.Path, "src": src.Name, "checksum": nil, "md5sum": nil}
	if top == "" {
		result["dest"] = strings.TrimSuffix(before.Path, "/") + string(module.If(target.Exists() || slash, "/"))
	}
	if after.Kind != "" {
		after.Describe(result)
	}
	return result, nil
}

// part is a task for one item of a tree. Its steps name the item, since the call's title does not.
type part struct{ tasks.Task }

func parts(all []tasks.Task) []tasks.Task {
	for i, t := range all {
		all[i] = part{t}
	}
	return all
}

func (p part) Question() tasks.Question       { return tasks.QuestionOf(p.Task) }
func (p part) Sample() (before, after string) { return p.Task.(tasks.Sampler).Sample() }

func (p part) Effects(got string) effect.Effects {
	e, _ := effect.Of(p.Task, got)
	return e
}

func (p part) Secrets() []sh.Secret {
	if s, ok := p.Task.(tasks.Secretive); ok {
		return s.Secrets()
	}
	return nil
}

func (p part) Plan(got string) (tasks.Change, error) {
	c, err := p.Task.Plan(got)
	if f, _, unreadable := hostfile.Parse(got); unreadable == nil {
		for i, s := range c.Steps {
			c.Steps[i].Field = f.Path + " " + s.Field
			c.Steps[i].Summary = tasks.Summary{Planned: newfile.Named(s.Summary.Planned, f.Path), Done: newfile.Named(s.Summary.Done, f.Path)}
		}
	}
	return c, err
}

// below returns a path inside a directory, which a name of "." stands for.
func below(dir hostfile.Path, name string) hostfile.Path {
	dir.Below = path.Join(dir.Below, name)
	if dir.Below == "." {
		dir.Below = ""
	}
	return dir
}

func owners(a fileattr.Attributes) fileattr.Attributes {
	return fileattr.Attributes{Owner: a.Owner, Group: a.Group}
}
