package corosync

import (
	"errors"
	"maps"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// pendingHandler is pending only while corosync runs with its old settings.
func pendingHandler(name string) program.Marker {
	return program.Marker{Name: name, Action: entering("")}
}

func marked(handler string) sh.Script {
	return `[ -e "$hrun_state"/owed/` + sh.Word(pendingHandler(handler).File()) + ` ]`
}

// describe prints whether corosync runs, the digest of its key, its configuration, what
// [askDaemon] has found, and the settings of corosync-qdevice.
const describe sh.Script = `if { read -r pid <` + pidPath + ` && read -r name <"/proc/$pid/comm"; } 2>/dev/null && [ "$name" = corosync ]; then echo running; fi
if [ -e ` + keyPath + ` ]; then printf 'key '; sha256sum <` + keyPath + `; fi
if [ -e ` + confPath + ` ]; then
	echo configuration
	while IFS= read -r line || [ -n "$line" ]; do printf '%s\n' "$line"; done <` + confPath + `
fi
printf '` + daemonHeading + `'
` + printDaemon + `
case $corosync_daemon in *quorum.device.model*)
	` + loaded.AskDevice + `
	[ -z "$qdevice_status" ] || printf '` + deviceHeading + `'
	` + loaded.PrintDevice + `
esac`

const (
	daemonHeading = "\n# daemon\n"
	deviceHeading = "\n# device\n"
)

// desired is what all nodes are to have.
type desired struct{ Cluster, Body, KeySum string }

// standing is how a node compares with [desired].
type standing struct {
	recipes.Answer
	corosync      bool            // runs
	inactive      string          // a unit of Member.Then that does not
	listed        map[string]bool // the ids in its running node list
	passive       bool            // it would start no resources on its own
	pending       bool            // it has new files, but runs with the old ones
	configured    bool            // it has a configuration other than that of Debian's package
	votes         bool            // its quorum settings differ
	takenPort     string          // see [actual.takenPort]
	unreadable    error           // corosync runs, and does not tell its settings
	deviceUnknown bool            // corosync-qdevice runs, and does not tell the settings that all nodes must share
	differs       string          // the most disruptive difference of its files or its daemon, if that needs agreement
}

func (s standing) stopped() string {
	if !s.corosync {
		return "corosync"
	}
	return s.inactive
}

var voteSettings = lazyregexp.New(`^quorum\.(two_node|device\.(model|net\.(host|port|algorithm|tie_breaker)))$`)

func (d desired) compare(a recipes.Answer) standing {
	s, sum := standing{Answer: a, listed: map[string]bool{}}, ""
	files, asked, _ := strings.Cut(a.Printed, daemonHeading)
	head, body, _ := strings.Cut(files, "configuration\n")
	for line := range strings.Lines(head) {
		switch f := strings.Fields(line); {
		case len(f) == 1:
			s.corosync, s.passive, s.pending = s.corosync || f[0] == "running", s.passive || f[0] == "passive", s.pending || f[0] == "pending"
		case len(f) == 2 && f[0] == "stopped":
			s.inactive = f[1]
		case len(f) == 3 && f[0] == "key":
			sum = f[1]
		case len(f) == 4:
			s.listed[f[3]] = true
		}
	}
	has, want := parse(body), parse(d.Body)
	s.configured = has.belongsTo(d.Cluster)
	if !s.configured {
		return s
	}
	s.votes = !maps.Equal(has.matching(voteSettings()), want.matching(voteSettings()))
	asked, status, hasDevice := strings.Cut(asked, deviceHeading)
	daemon := parseDaemon(asked)
	device, unknown := loaded.CompareDevice(status, loaded.SharedDeviceSettings(want.settings["quorum.device.net.host"], want.settings["quorum.device.net.algorithm"]))
	s.unreadable = daemon.unreadable
	s.deviceUnknown = hasDevice && len(unknown) > 0
	s.takenPort = daemon.inUse.takenPort(want)
	behind, _ := daemon.behind(want)
	switch kind := classify(has, want); {
	case sum != d.KeySum, behind == transport && daemon.otherKey:
		s.differs = "the key"
	case kind == transport, behind == transport:
		s.differs = "the transport"
	case !has.sameNodes(want), behind == nodeList:
		s.differs = "the node list"
	case s.votes, !device.Empty():
		s.differs = quorumDevice
	}
	return s
}

const quorumDevice = "the quorum device"

// unchanged is in sync if the run changes nothing on the host that needs the others.
type unchanged struct {
	Want    desired
	Removed bool
}

func (unchanged) String() string { return "no change that needs all nodes" }

// Probe describes the node.
func (u unchanged) Probe() sh.Script { return askDaemon() + "\n" + u.answer() }

func (unchanged) answer() sh.Script {
	return "if " + marked(RestartEverywhere) + " || " + marked(Reload) + "; then echo pending; fi\n" + describe
}

// Question implements [tasks.Questioner].
func (u unchanged) Question() tasks.Question {
	return tasks.Question{Probe: u.Probe(), Query: askDaemon(), Answer: u.answer()}
}

// Plan fails if there is such a change.
func (u unchanged) Plan(got string) (c tasks.Change, err error) {
	s := u.Want.compare(recipes.Answer{Printed: got})
	if u.Removed && s.corosync || !u.Removed && (!s.corosync || !s.configured || s.pending || s.differs != "") {
		err = errors.New("the node has to change")
	}
	return c, err
}

// Sample is a node that has nothing to change.
func (u unchanged) Sample() (before, after string) {
	if !u.Removed {
		after = "running\nkey " + u.Want.KeySum + "  -\nconfiguration\n" + u.Want.Body
	}
	return after, after
}
