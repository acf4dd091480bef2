package corosync

import (
	"errors"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// kind classifies a change of the configuration by what it takes to apply it.
type kind string

const (
	transport kind = "transport"             // old and new cannot communicate: all members restart at once
	startup   kind = "settings of the start" // the members restart one at a time
	nodeList  kind = "node list"             // a reload, during which quorum may be lost
	tuning    kind = "tuning"                // a reload
)

// reloadedSettings are those that a reload by corosync 3.1 applies, or resets if they are gone; see
// totem_volatile_config_read and votequorum_readconfig. Any other, known or not, needs a restart.
var (
	transportSettings = lazyregexp.New(`^totem\.(version|transport|cluster_name|nodeid|secauth|crypto_.*|key|keyfile|ip_version|rrp_mode|interface\..*)$`)
	reloadedSettings  = lazyregexp.New(`^(totem\.(token(_(coefficient|retransmit|retransmits_before_loss_const|warning))?|hold|join|send_join|consensus|merge|downcheck` +
		`|(fail_recv|seqno_unchanged|miss_count)_const|window_size|max_messages)` +
		`|logging\.(fileline|to_(stderr|logfile|syslog)|logfile|syslog_facility|debug|timestamp|logger_subsys\.(subsys|debug))` +
		`|quorum\.(two_node|expected_votes|device\.(model|votes|(sync_)?timeout|net\.(host|port|tls|algorithm|tie_breaker)|heuristics\..*)))$`)
)

// classify returns the most disruptive kind of change between two configurations.
func classify(old, new configuration) kind {
	added := func(n map[string]string) bool { return old.node(n["nodeid"]) == nil }
	modified := func(n map[string]string) bool { return !added(n) && !maps.Equal(old.node(n["nodeid"]), n) }
	switch {
	case !maps.Equal(old.matching(transportSettings()), new.matching(transportSettings())) || slices.ContainsFunc(new.nodes, modified):
		return transport
	case !maps.Equal(old.except(reloadedSettings()), new.except(reloadedSettings())):
		return startup
	case !old.sameNodes(new):
		return nodeList
	}
	return tuning
}

// change writes the whole configuration if the change is of its kind. It precedes
// the file's own task, so that each kind notifies its own handlers. A missing file
// is left to that task.
type change struct {
	Kind       kind
	Path, Body string
	Verify     sh.Script
	Warning    string // what clients will notice
}

var _ tasks.Task = change{}

func (c change) String() string { return "corosync " + string(c.Kind) }

func (c change) text() file.Text {
	return file.Text{Path: c.Path, Create: true, Verify: c.Verify, Backup: true}
}

// Probe prints the file.
func (c change) Probe() sh.Script { return c.text().Probe() }

// Question implements [tasks.Questioner].
func (c change) Question() tasks.Question { return c.text().Question() }

// Plan writes the file. Replacing the single-node configuration of Debian's
// package deserves no warning.
func (c change) Plan(got string) (tasks.Change, error) {
	var was configuration
	plan, err := c.text().Plan(got, func(old string) (string, error) {
		was = parse(old)
		return c.rewrite(old)
	})
	if missing := new(file.MissingError); errors.As(err, &missing) {
		return tasks.Change{}, nil
	}
	if !plan.Empty() && len(was.nodes) != 1 {
		plan.Warning = warning.CorosyncChange.Label(c.Warning)
	}
	return plan, err
}

func (c change) rewrite(old string) (string, error) {
	if old == "" || classify(parse(old), parse(c.Body)) != c.Kind {
		return old, nil
	}
	return c.Body, nil
}

// Effects lets check mode see that the later tasks for the file have nothing left to do.
func (c change) Effects(string) tasks.Effects { return c.text().Effects(c.rewrite) }

// Sample is a host that already has the file.
func (c change) Sample() (before, after string) {
	there := c.text().Prints(c.Body)
	return there, there
}
