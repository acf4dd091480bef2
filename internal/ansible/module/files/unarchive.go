package files

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func runUnarchive(c *module.Call) (module.Result, error) {
	c.Exclusive("copy", "remote_src")
	c.Exclusive("include", "exclude")
	src, remote := pathArg(c, "src"), c.Bool("remote_src", !c.Bool("copy", true))
	u := unpack{
		Dest: pathArg(c, "dest"), Attributes: filecall.Read(c.Args), KeepNewer: c.Bool("keep_newer", false),
		Selection: selection{Include: c.Strings("include"), Exclude: c.Strings("exclude"), Options: c.Strings("extra_opts")},
	}
	for i, pattern := range u.Selection.Exclude {
		u.Selection.Exclude[i] = strings.TrimRight(pattern, "/")
	}
	if src.Name == "" || u.Dest.Name == "" {
		return failed(failf("both src and dest are required"))
	}
	if !strings.ContainsAny(u.Dest.Name[:1], "/~$") {
		c.Warn("dest " + u.Dest.Name + " is relative to the login directory; an absolute path is safer")
	}
	if creates := pathArg(c, "creates"); creates.Name != "" {
		switch f, err := doer(c.Do).look(hostfile.Look{Path: creates}); {
		case err != nil:
			return nil, err
		case f.Exists() && !f.Dangling:
			return module.Result{"skipped": true, "msg": "skipped, since " + f.Path + " exists"}, nil
		}
	}
	switch {
	case remote && strings.Contains(src.Name, "://"):
		return unarchiveURL(c, u, src.Name)
	case remote:
		return unarchive(c, c.Do, u, src)
	}
	found, err := c.Find("files", src.Name)
	if err != nil {
		return nil, err
	}
	if info, err := c.ControlNode.Stat(found); err == nil && info.IsDir() {
		return failed(failf("src %s is a directory, not an archive", found))
	}
	u.Archive, err = localBody(c, found, c.Bool("decrypt", true))
	if err != nil {
		return nil, err
	}
	if u.Archive.Secret {
		return nil, fmt.Errorf("%s is encrypted: copy it to the host, and unarchive it with remote_src", found)
	}
	u.Archive = body{Local: found, Size: u.Archive.Size, SHA256: u.Archive.SHA256}
	return unarchive(c, c.DoLocal, u, hostfile.Path{Below: found})
}

// unarchive lists the archive where it is, and extracts it on the host unless that has its
// members already. So a local archive is uploaded only if something differs.
func unarchive(c *module.Call, where doer, u unpack, src hostfile.Path) (module.Result, error) {
	const unknown = "%q is not an archive that tar or unzip can read"
	o, err := where(reading{Name: "list " + src.String(), Script: u.Selection.list(src), Of: effect.Path.Of(src.String())})
	if err != nil {
		if o.Status == 127 {
			return module.Result{"msg": fmt.Sprintf("a program needed to read %s is missing; install it: %s", src, o.Stderr)}, err
		}
		if o.Status != 0 {
			return module.Result{"msg": fmt.Sprintf(unknown, src) + "\n" + o.Stderr}, err
		}
		return nil, err
	}
	f, rest, err := hostfile.Parse(o.After)
	switch {
	case err != nil:
		return nil, err
	case !f.Final.Exists():
		return failed(failf("src %s does not exist", f.Path))
	case f.Final.Kind != hostfile.Regular:
		return failed(failf(unknown, f.Path))
	case f.Final.Size == 0:
		return failed(failf("src %s is an empty file, not an archive", f.Path))
	}
	u.Manifest, err = u.Selection.parse(rest)
	if err != nil {
		return failed(err)
	}
	if len(u.Manifest.Members) == 0 {
		return failed(failf("archive %s has no files to extract", f.Path))
	}
	if u.Archive.Local == "" {
		u.Archive.Remote = f.Final.At
	}
	if o, err = c.Do(u); err != nil {
		return failed(err)
	}
	if o.Before == presetOptions {
		return nil, module.Unsupportedf("hrun cannot tell what TAR_OPTIONS or UNZIP make of the archive; use extra_opts")
	}
	before, after, known := looked(o)
	handlers := map[string]string{"zip": "Zip", "": "Tar", "-z": "Tgz", "-j": "TarBzip", "-J": "TarXz", "--zstd": "TarZstd"}
	result := module.Result{"changed": o.Changed, "src": f.Path, "dest": before.Path, "handler": handlers[u.Manifest.Format] + "Archive"}
	if known {
		after.Describe(result)
		if wrote(o) {
			result["extract_results"] = map[string]any{"rc": 0}
		}
	}
	if c.Bool("list_files", false) {
		var names []string
		for _, m := range u.Manifest.Members {
			names = append(names, m.Listed)
		}
		result["files"] = names
	}
	return result, nil
}

// unarchiveURL downloads the archive on every run, as Ansible does, and removes it again.
func unarchiveURL(c *module.Call, u unpack, url string) (module.Result, error) {
	web.Conceal(c, url)
	d := web.Download{URL: url, Insecure: !c.Bool("validate_certs", true)}
	o, err := c.Do(chore{Name: "download the archive", Script: `private=$(mktemp -d "${TMPDIR:-/var/tmp}/hrun.XXXXXX") || exit
` + d.To(`"$private/archive"`) + ` || { rm -rf "$private"; echo 'Failure downloading the archive' >&2; exit 1; }
printf %s "$private"`})
	switch {
	case err != nil:
		return module.Result{"changed": false}, err
	case o.Planned:
		return nil, &program.Waiting{Why: errors.New("the archive has to be downloaded first")}
	}
	result, err := unarchive(c, c.Do, u, hostfile.Path{Below: o.Stdout + "/archive"})
	_, removed := c.Do(chore{Name: "remove the archive", Script: sh.Lines(sh.Cmd("rm", "-f", "--", o.Stdout+"/archive"), sh.Cmd("rmdir", "--", o.Stdout))})
	return result, cmp.Or(err, removed)
}

// chore is a task without a state, which prepares another or cleans up after it.
type chore struct {
	Name   string
	Script sh.Script
}

func (c chore) String() string                 { return c.Name }
func (c chore) Probe() sh.Script               { return "" }
func (c chore) Sample() (before, after string) { return "", "" }

func (chore) Effects(string) effect.Effects { return effect.Effects{} }

func (c chore) Plan(string) (tasks.Change, error) {
	return tasks.Change{Always: true, Steps: []tasks.Step{{Op: tasks.Run, Field: "run", Want: c.Name, Do: c.Script}}}, nil
}
