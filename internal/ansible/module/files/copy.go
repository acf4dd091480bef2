package files

import (
	"io/fs"
	"path"
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program/planinput"
)

// putOf reads the arguments that copy and template share.
func putOf(c *module.Call) put {
	a := filecall.ReadWithoutMode(c.Args)
	p := put{
		Dest: pathArg(c, "dest"), Follow: c.Bool("follow", false), Keep: !c.Bool("force", true),
		Preserve: c.String("mode") == "preserve", Checksum: c.String("checksum"), Blind: true,
	}
	directories := a
	directories.Mode = directoryMode(c)
	if !p.Preserve {
		a.Mode = filecall.ReadMode(c.Args, "mode")
	}
	p.Writer = writerOf(c, a)
	p.Writer.Directories = directories
	return p
}

// directoryMode reads directory_mode. "preserve" is no mode, but Ansible only notices that if it has a
// directory to give it to.
func directoryMode(c *module.Call) fileattr.Mode {
	if c.String("directory_mode") != "preserve" {
		return filecall.ReadMode(c.Args, "directory_mode")
	}
	if !c.Bool("remote_src", false) || strings.HasSuffix(c.String("dest"), "/") {
		c.Unsupported("directory_mode cannot be preserve if it may apply to a directory; remove it")
	}
	return ""
}

// named returns the task for a source of that name.
func (p put) named(name string) put {
	p.Into = name
	if strings.HasSuffix(p.Dest.Name, "/") {
		p.Dest.Below, p.Writer.Parents = name, true
	}
	return p
}

// statSource looks at a file of the control node, for [put.preserving].
func (p put) statSource(c *module.Call, name string) (fs.FileInfo, error) {
	info, err := c.ControlNode.Stat(name)
	if err == nil && p.Preserve && !info.IsDir() {
		err = c.ControlNode.Admit(name, planinput.Mode)
	}
	return info, err
}

// preserving returns the task with the mode of a local file, if it asks for that.
func (p put) preserving(info fs.FileInfo) put {
	if p.Preserve {
		p.Writer.Attributes.Mode = fileattr.Exactly(permissions(info.Mode()))
	}
	return p
}

func permissions(m fs.FileMode) uint32 {
	bits := uint32(m.Perm())
	for i, special := range []fs.FileMode{fs.ModeSticky, fs.ModeSetgid, fs.ModeSetuid} {
		if m&special != 0 {
			bits |= 0o1000 << i
		}
	}
	return bits
}

func runCopy(c *module.Call) (module.Result, error) {
	p, src, remote := putOf(c), c.String("src"), c.Bool("remote_src", false)
	decrypt, followLocal := c.Bool("decrypt", true), c.Bool("local_follow", !remote)
	switch {
	case c.Err() != nil:
		return nil, c.Err()
	case src == "" && !c.Has("content"):
		return failed(failf("src or content is required"))
	case p.Dest.Name == "":
		return failed(failf("dest is required"))
	case src != "" && c.Has("content"):
		return failed(failf("content and src are mutually exclusive: give only one"))
	case src == "" && strings.HasSuffix(p.Dest.Name, "/"):
		return failed(failf("dest is a directory; with content, it must name a file"))
	case src == "":
		text, err := contentOf(c)
		if err != nil {
			return nil, err
		}
		p.Body = bodyOf(text)
		if p.Preserve {
			p.Writer.Attributes.Mode = "600" // that of Ansible's temporary file
		}
		c.Sole = true
		return doPut(c, p, "")
	case remote:
		return copyRemote(c, p, pathArg(c, "src"), followLocal)
	}
	found, err := c.Find("files", src)
	if err != nil {
		return nil, err
	}
	info, err := p.statSource(c, found)
	if err != nil {
		return nil, err
	}
	if info.IsDir() {
		return copyLocalTree(c, p, localTree{Root: found, Follow: followLocal, Decrypt: decrypt}, strings.HasSuffix(src, "/"))
	}
	p.Body, err = localBody(c, found, decrypt)
	if err != nil {
		return nil, err
	}
	c.Sole = true
	return doPut(c, p.named(filepath.Base(found)).preserving(info), found)
}

// contentOf returns the argument content. Lists and mappings are written as JSON.
func contentOf(c *module.Call) (string, error) {
	switch v := c.Value("content").(type) {
	case []any, jinja.Tuple, jinja.Mapping:
		return jinja.ToJSON(v)
	}
	return c.String("content"), c.Err()
}

func copyRemote(c *module.Call, p put, src hostfile.Path, follow bool) (module.Result, error) {
	one := p
	if !strings.HasSuffix(src.Name, "/") {
		one = p.named(path.Base(src.Name))
	}
	one.From = src
	o, err := c.Do(one)
	if err == nil {
		dest, parsed, _ := one.parse(o.Before)
		if parsed.tree() {
			return copyRemoteTree(c, p, src, dest, follow)
		}
		if wrote(o) && dest.Final.Exists() && p.Writer.Attributes.Mode == "" {
			_, rest, _ := hostfile.Parse(o.Before)
			source, _, _ := hostfile.Parse(rest)
			p.warnOfSetID(c, source.Path, source.Final)
		}
	}
	return putResult(one, src.Name, false, o, err)
}

// warnOfSetID warns if the copy of a file on the host lacks a bit that Ansible would leave it.
func (p put) warnOfSetID(c *module.Call, name string, source hostfile.Status) {
	preserved := p
	preserved.Preserve = true
	if p.cloneMode(source) != preserved.cloneMode(source) {
		c.Warn("copy: " + name + " is not root's, so its copy gets no set-ID bits; to keep them, set mode to preserve")
	}
}

func doPut(c *module.Call, p put, src string) (module.Result, error) {
	o, err := c.Do(p)
	return putResult(p, src, c.Diff, o, err)
}

func putResult(p put, src string, diff bool, o module.Outcome, err error) (module.Result, error) {
	if err != nil {
		if stdout, ok := rejected(o); ok {
			return module.Result{"msg": "failed to validate", "exit_status": o.Status, "stdout": stdout, "stderr": o.Stderr}, err
		}
		return failed(err)
	}
	before, after, known := looked(o)
	_, p, _ = p.parse(o.Before)
	if src == "" {
		src = before.Path // Ansible names a temporary file that is gone by then
	}
	if p.Keep && before.Exists() {
		result := module.Result{"dest": p.Dest.Name, "src": src}
		if p.remote() {
			result["msg"] = "file already exists"
			before.Describe(result)
		}
		return result, nil
	}
	result := module.Result{"dest": before.Path, "checksum": p.Body.SHA1}
	if before.Kind == hostfile.Link && p.Follow && !before.Dangling {
		result["dest"] = before.Final.At
	}
	if wrote(o) || p.remote() {
		result["src"], result["md5sum"] = src, p.Body.MD5
	} else {
		result["path"] = result["dest"]
	}
	switch {
	case !diff:
		result["diff"] = []any{}
	case wrote(o):
		result["diff"] = []any{contentDiff(before, p.Body, src)}
	default:
		result["diff"] = attributeDiff(before, after, o)
	}
	if known {
		after.Final.Describe(result)
		if name := newBackup(before, after); name != "" {
			result["backup_file"] = name
		}
	}
	return result, nil
}

// wrote reports whether a task has replaced the content, or would.
func wrote(o module.Outcome) bool { return !o.Change.Empty() && o.Change.Steps[0].Field == "content" }
