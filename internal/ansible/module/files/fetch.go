package files

import (
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// chunk is how many bytes of a file one probe prints.
const chunk = 8 << 20

// source looks at a file of the host that is to be read. It has the text unless it is large.
func source(c *module.Call, p hostfile.Path, sums ...string) (hostfile.File, error) {
	l := hostfile.Look{Path: p, Follow: true, Sums: sums, Text: true, Limit: chunk}
	f, err := doer(c.Do).found(contentReading{readingOf("read "+p.String(), l), l})
	if err != nil && strings.Contains(err.Error(), "Permission denied") {
		return f, fmt.Errorf("%w: %w", failf("%s is not readable", p), err)
	}
	return f, err
}

// contentReading is the reading of [source]. A check answers it from the planned content, if that is known.
type contentReading struct {
	reading
	Look hostfile.Look `definition:"-"`
}

func (r contentReading) Effects(got string) effect.Effects {
	return effect.WithModel(r.reading.Effects(got), r)
}

func (r contentReading) Predict(got string, s effect.State) (string, error) {
	predicted, err := r.Look.PredictAll(got, s)
	if f, _, _ := hostfile.Parse(predicted); err == nil && predicted != got && !f.HasText { // the host has only the old content
		return "", effect.ErrUnpredictable
	}
	return predicted, err
}

func (contentReading) Apply(string, effect.State) error { return nil }

// download returns the content of a file of the host.
func download(c *module.Call, b body) (string, error) {
	if b.HasText {
		return b.Text, nil
	}
	var text strings.Builder
	for i := int64(0); i*chunk < b.Size; i++ {
		o, err := c.Do(reading{
			Name:   fmt.Sprintf("read part %d of %s", i+1, b.Remote),
			Script: sh.Cmd("dd", "if="+b.Remote, "bs=65536", "count="+strconv.Itoa(chunk/65536), "skip="+strconv.FormatInt(i*chunk/65536, 10)),
		})
		if err != nil {
			return "", err
		}
		text.WriteString(o.After)
	}
	return text.String(), nil
}

func runSlurp(c *module.Call) (module.Result, error) {
	c.Require("src")
	f, err := source(c, pathArg(c, "src"))
	switch {
	case err != nil:
		return failed(err)
	case f.Final.Blocked:
		return failed(failf("cannot read %s: something above it is not a directory", f.Path))
	case !f.Final.Exists():
		return failed(failf("file not found: %s", f.Path))
	case f.Final.Kind == hostfile.Directory:
		return failed(failf("src %s is a directory; name a file", f.Path))
	case f.Final.Kind != hostfile.Regular:
		return failed(failf("cannot read %s: it is not a regular file", f.Path))
	}
	text, err := download(c, remoteBody(f))
	if err != nil {
		return nil, err
	}
	return module.Result{"content": base64.StdEncoding.EncodeToString([]byte(text)), "encoding": "base64", "source": f.Path}, nil
}

func runFetch(c *module.Call) (module.Result, error) {
	c.WarnUndeclared()
	flat, required, validate := c.Bool("flat", false), c.Bool("fail_on_missing", true), c.Bool("validate_checksum", true)
	if !c.Has("src") || !c.Has("dest") {
		return failed(failf("src and dest are required"))
	}
	for _, arg := range []string{"src", "dest"} {
		if _, text := c.Value(arg).(string); !text {
			return failed(failf("%s must be one path; use a loop for several", arg))
		}
	}
	f, err := source(c, pathArg(c, "src"), "sha256")
	var problem string
	switch {
	case errors.Is(err, errSupposed):
		return nil, supposeFetch(c, flat)
	case err != nil && !required && strings.Contains(err.Error(), "Permission denied"):
		f.Path, problem = c.String("src"), "file is not readable"
	case err != nil:
		return failed(err)
	case !f.Final.Exists():
		problem = "src " + f.Path + " does not exist"
	case f.Final.Kind != hostfile.Regular:
		problem = "src " + f.Path + " is a directory"
	}
	if problem != "" {
		if err = nil; required {
			err = fmt.Errorf("cannot fetch %s: %s", f.Path, problem)
		}
		return module.Result{"file": f.Path, "msg": problem + ", so nothing was fetched"}, err
	}
	if src := c.String("src"); path.Base(f.Path) != path.Base(src) && !strings.ContainsAny(path.Base(src), "~$") {
		return nil, fmt.Errorf("cannot fetch %s: the host has answered with %q", src, f.Path)
	}
	dest, err := fetchDest(c, f.Path, flat)
	if err != nil {
		return failed(err)
	}
	if info, err := os.Stat(dest); err == nil && info.IsDir() {
		return failed(failf("the file belongs at %s, which is a directory: remove it, or choose another dest", dest))
	}
	b, err := fetched(c, remoteBody(f), dest, validate)
	if err != nil {
		return nil, err
	}
	o, err := c.DoLocal(put{Dest: hostfile.Path{Below: dest}, Into: path.Base(f.Path), Body: b, Follow: true, Writer: writer{Parents: true}})
	if err != nil {
		return failed(err)
	}
	result := module.Result{"dest": dest, "file": f.Path, "checksum": b.SHA1, "md5sum": b.MD5}
	if o.Changed {
		result["remote_checksum"], result["remote_md5sum"] = b.SHA1, nil
	}
	return result, nil
}

// supposeFetch names the file on the control node that a waiting call may write.
func supposeFetch(c *module.Call, flat bool) error {
	src := c.String("src")
	if !path.IsAbs(src) || strings.Contains(src, "$") { // only the host can complete it
		src = effect.Wildcard + "/" + path.Base(src)
	}
	dest, err := fetchDest(c, src, flat)
	if err == nil {
		_, err = c.DoLocal(program.Declaration{Alters: effect.Path.Of(dest)})
	}
	return err
}

// fetched returns the body for a local copy of a host's file. It is not transferred if the
// copy has it already. Diffs do not show it: what is fetched is often a key.
func fetched(c *module.Call, remote body, local string, validate bool) (body, error) {
	b, err := readBody(controlnode.Reader{}, c, local, false) // it is used only if the host has the same
	if err != nil || b.SHA256 != remote.SHA256 {
		text, err := download(c, remote)
		if err != nil {
			return b, err
		}
		b = bodyOf(text)
		if validate && b.SHA256 != remote.SHA256 {
			return b, fmt.Errorf("checksum mismatch: %s changed while it was read", remote.Remote)
		}
	}
	b.Hidden = true
	return b, nil
}

func fetchDest(c *module.Call, src string, flat bool) (string, error) {
	dest, err := localPath(c, c.String("dest"))
	if err != nil {
		return "", err
	}
	switch info, err := os.Stat(dest); {
	case !flat:
	case strings.HasSuffix(c.String("dest"), "/"):
		return filepath.Join(dest, path.Base(src)), nil
	case err == nil && info.IsDir():
		return "", failf("dest is an existing directory; end it with / to put the file inside")
	default:
		return dest, nil
	}
	host, _, err := c.Var("inventory_hostname")
	if err != nil {
		return "", err
	}
	// The host has expanded src, so it must not be able to choose a place outside its own directory.
	dir := filepath.Join(dest, fmt.Sprint(host))
	dest = filepath.Join(dir, src)
	if !strings.HasPrefix(dest, dir+"/") || slices.Contains(strings.Split(fmt.Sprint(host), "/"), "..") {
		return "", failf("refusing a directory traversal: %s lies outside %s", dest, dir)
	}
	return dest, nil
}

// localPath returns an absolute path on the control node. A relative one starts at the playbook.
func localPath(c *module.Call, name string) (string, error) {
	if name == "~" || strings.HasPrefix(name, "~/") {
		home, err := os.UserHomeDir()
		return filepath.Join(home, name[1:]), err
	}
	if !filepath.IsAbs(name) {
		dir, defined, err := c.Var("playbook_dir")
		if err != nil {
			return "", err
		}
		if defined {
			name = filepath.Join(fmt.Sprint(dir), name)
		}
	}
	return filepath.Abs(name)
}
