package repository

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/ported"
	"github.com/hrun-dev/hrun/internal/hosttask/rpmconf"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Entry ensures that a file in /etc/yum.repos.d has a section with exactly these options, like Ansible's
// yum_repository. Prefer [RPM] unless the file is shared, or the repository needs other options.
type Entry struct {
	ID   string
	File string // without ".repo"; empty means ID. If the section changes, the file loses its comments.

	// Options are those of dnf.conf(5), and must have "name" and a source. For a switch such as "gpgcheck",
	// true and false are written as 1 and 0. Commas separate the items of a list such as "baseurl".
	Options map[string]string

	Absent bool // remove the section, and the file if that leaves it empty
}

func (e Entry) options() map[string]string {
	all := map[string]string{}
	for name, value := range e.Options {
		among := func(names string) bool { return slices.Contains(strings.Fields(names), name) }
		switch {
		case among(rpmconf.Switches):
			value = cmp.Or(map[string]string{"true": "1", "false": "0"}[value], value)
		case among(rpmconf.LineLists):
			value = strings.ReplaceAll(value, ",", "\n")
		case among(rpmconf.WordLists):
			value = strings.ReplaceAll(value, ",", " ")
		}
		all[name] = strings.TrimSpace(value)
	}
	return all
}

var optionName = lazyregexp.New(`^[a-z][a-z0-9_]*$`)

func (e Entry) task() ported.Task {
	s := rpmconf.Section{ID: e.ID, Path: "/etc/yum.repos.d/" + cmp.Or(e.File, e.ID) + ".repo"}
	if !e.Absent {
		s.Options = e.options()
	}
	has := func(name string) bool { _, ok := s.Options[name]; return ok }
	var err error
	switch {
	case e.ID == "" || strings.ContainsAny(e.ID+e.File, "/\n\x00"):
		err = fmt.Errorf("repository: %q in the file %q is not a valid ID", e.ID, e.File)
	case e.Absent:
	case !has("name") || !has("baseurl") && !has("mirrorlist") && !has("metalink"):
		err = errors.New("repository: Options need name, and baseurl, mirrorlist or metalink")
	case slices.ContainsFunc(slices.Collect(maps.Keys(s.Options)), func(name string) bool { return !optionName().MatchString(name) }):
		err = errors.New("repository: the name of an option must be a word in lower case")
	}
	return ported.Task{Inner: s, Invalid: err}
}

var (
	_ tasks.Task      = Entry{}
	_ tasks.Sampler   = Entry{}
	_ tasks.Declarer  = Entry{}
	_ tasks.Secretive = Entry{}
)

// Validate checks the ID, and the names of the options.
func (e Entry) Validate() error { return e.task().Invalid }

// String returns "repository ID".
func (e Entry) String() string { return e.task().String() }

// Probe prints the file.
func (e Entry) Probe() sh.Script { return e.task().Probe() }

// Plan returns one step if the section differs.
func (e Entry) Plan(got string) (tasks.Change, error) { return e.task().Plan(got) }

// Effects implements [tasks.Declarer].
func (e Entry) Effects(got string) tasks.Effects { return e.task().Effects(got) }

// Sample simulates a host without the file.
func (e Entry) Sample() (before, after string) { return e.task().Sample() }

// Secrets returns the passwords among the options.
func (e Entry) Secrets() []sh.Secret {
	all := ported.Credentials(strings.Fields(e.options()["baseurl"])...)
	return append(all, sh.NewSecret(e.Options["password"]), sh.NewSecret(e.Options["proxy_password"]))
}
