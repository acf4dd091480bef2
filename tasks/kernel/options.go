package kernel

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Options sets module parameters in /etc/modprobe.d/hrun-NAME.conf
// (modprobe.d(5)). Put it before the [Module] task: it does not affect a module
// that is already loaded, or loaded from an existing initial RAM disk. Built-in
// modules take parameters only from the kernel command line.
type Options struct {
	Module string   // e.g. nf_conntrack
	Values []string // e.g. "hashsize=16384"; modinfo(8) lists the parameters
	Absent bool     // remove the file; Values must be empty

	root string // path prefix; empty means /
}

var (
	_ tasks.Task    = Options{}
	_ tasks.Sampler = Options{}
)

// Validate checks the module name, and that the parameters are present and each
// a single word.
func (o Options) Validate() error {
	errs := []error{checkName(o.Module)}
	if (len(o.Values) == 0) != o.Absent {
		errs = append(errs, errors.New("set either Values or Absent"))
	}
	for _, v := range o.Values {
		if v == "" || strings.ContainsFunc(v, func(r rune) bool { return r <= ' ' || r == '\\' || r == '#' }) {
			errs = append(errs, fmt.Errorf("%q is not a single module parameter", v))
		}
	}
	return errors.Join(errs...)
}

func (o Options) String() string { return "options of module " + o.Module }

func (o Options) path() string {
	return o.root + "/etc/modprobe.d/hrun-" + canonical(o.Module) + ".conf"
}

func (o Options) file() file.Part {
	return file.Content{
		Path:  o.path(),
		Body:  "options " + canonical(o.Module) + " " + strings.Join(o.Values, " ") + "\n",
		Owner: "root:root",
	}.Unless(o.Absent)
}

// Probe prints the state of the file.
func (o Options) Probe() sh.Script { return o.file().Probe() }

// Question implements [tasks.Questioner].
func (o Options) Question() tasks.Question { return tasks.QuestionOf(o.file()) }

// Plan compares the file. It makes the directory if that is missing.
func (o Options) Plan(got string) (tasks.Change, error) {
	if err := o.Validate(); err != nil {
		return tasks.Change{}, err
	}
	return within(o.file(), o.Absent, o.path(), got)
}

// Sample simulates a host without the file.
func (o Options) Sample() (before, after string) { return o.file().Sample() }
