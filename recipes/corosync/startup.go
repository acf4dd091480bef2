package corosync

import (
	"errors"
	"maps"
	"regexp"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// startup writes the whole configuration if a setting differs that corosync cannot
// reload. It precedes the file's own task, so that such changes notify a restart
// and others only a reload. A missing file is left to that task.
type startup struct {
	Path, Body string
	Verify     sh.Script
}

var _ tasks.Task = startup{}

func (s startup) String() string { return "corosync settings of the start" }

func (s startup) text() file.Text { return file.Text{Path: s.Path, Create: true, Verify: s.Verify} }

// Probe prints the file.
func (s startup) Probe() sh.Script { return s.text().Probe() }

// Question implements [tasks.Questioner].
func (s startup) Question() tasks.Question { return s.text().Question() }

// Plan writes the file if the change needs a restart.
func (s startup) Plan(got string) (tasks.Change, error) {
	change, err := s.text().Plan(got, func(old string) (string, error) {
		if old == "" || !restarts(parse(old), parse(s.Body)) {
			return old, nil
		}
		return s.Body, nil
	})
	if missing := new(file.MissingError); errors.As(err, &missing) {
		return tasks.Change{}, nil
	}
	return change, err
}

// Sample is a host with the file: where there is none, nothing is to be done
// either.
func (s startup) Sample() (before, after string) {
	there := s.text().Prints(s.Body)
	return there, there
}

// starting lists the settings that are read only at startup: those that exec/cfg.c
// of corosync 3.1 protects, some of votequorum(5), and all interface settings,
// because changing a live link is undocumented.
var starting = regexp.MustCompile(`^(totem\.(version|transport|cluster_name|keyfile|ip_version|netmtu|threads|rrp_mode|interface\..*)` +
	`|quorum\.(provider|wait_for_all|auto_tie_breaker|auto_tie_breaker_node|last_man_standing|last_man_standing_window|allow_downscale|expected_votes_tracking)` +
	`|system\..*)$`)

// restarts reports whether the change needs a restart. Adding or removing a node
// does not; modifying one does.
func restarts(old, new configuration) bool {
	settings := func(c configuration) map[string]string {
		all := maps.Clone(c.settings)
		maps.DeleteFunc(all, func(path, _ string) bool { return !starting.MatchString(path) })
		return all
	}
	if !maps.Equal(settings(old), settings(new)) {
		return true
	}
	for _, n := range new.nodes {
		if was := old.node(n["name"]); was != nil && !maps.Equal(was, n) {
			return true
		}
	}
	return false
}
