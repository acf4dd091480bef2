// Package files implements the modules that manage files and directories.
//
// Its tasks look at paths through package hostfile, which takes them as Ansible does. They
// replace files through package atomicwrite, as the tasks of Go recipes do.
package files

import (
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
)

// failure is an error in the words that playbooks test for, with further keys for the result.
type failure struct {
	msg  string
	keys module.Result
}

func (f *failure) Error() string { return f.msg }

func failf(format string, args ...any) *failure {
	return &failure{msg: fmt.Sprintf(format, args...), keys: module.Result{}}
}

func (f *failure) with(key string, value any) *failure {
	f.keys[key] = value
	return f
}

// about adds the path and what is there.
func (f *failure) about(file hostfile.File) *failure {
	file.Describe(f.keys)
	return f.with("path", file.Path)
}

// failed returns the result for an error, and the error unchanged.
func failed(err error) (module.Result, error) {
	f, ok := errors.AsType[*failure](err)
	if !ok {
		return nil, err
	}
	result := maps.Clone(f.keys)
	result["msg"] = f.msg
	return result, err
}

// pathArg returns an argument that names a path on the host.
func pathArg(c *module.Call, name string) hostfile.Path {
	p := c.String(name)
	if strings.ContainsAny(p, "\n\x00") {
		c.Invalid("%s %q contains a newline or NUL", name, p)
	}
	return hostfile.Path{Name: p}
}

// looked returns the file as it was before a task whose probe starts with a look, and as it
// is now. If the change was only planned, known is false.
func looked(o module.Outcome) (before, after hostfile.File, known bool) {
	before, _, _ = hostfile.Parse(o.Before) // Plan has accepted both
	after, _, err := hostfile.Parse(filecall.After(o))
	return before, after, err == nil
}

func cutLine(text string) (line, rest string) {
	line, rest, _ = strings.Cut(text, "\n")
	return line, rest
}
