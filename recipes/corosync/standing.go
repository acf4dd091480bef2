package corosync

import (
	"errors"
	"maps"
	"regexp"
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
// [askDaemon] has found, and the settings of corosync-qdevice that all nodes must share.
const describe sh.Script = `if { read -r pid <` + pidPath + ` && read -r name <"/proc/$pid/comm"; } 2>/dev/null && [ "$name" = corosync ]; then echo running; fi
if [ -e ` + keyPath + ` ]; then printf 'key '; sha256sum <` + keyPath + `; fi
if [ -e ` + confPath + ` ]; then
	echo configuration
	while IFS= read -r line || [ -n "$line" ]; do printf '%s\n' "$line"; done <` + confPath + `
fi
printf '` + daemonHeading + `'
` + printDaemon + `
case $corosync_daemon in *quorum.device.model*)
	echo
	while read -r line; do
		case ${line%%:*} in 'QNetd host' | Algorithm | Tie-breaker) printf '%s\n' "$line" ;; esac
	done <<STATUS
$(exec timeout 10 corosync-qdevice-tool -s 2>/dev/null)
STATUS
esac`

const daemonHeading = "\n# daemon\n"

// desired is what all nodes are to have.
type desired struct{ Cluster, Body, KeySum string }

// standing is how a node compares with [desired].
type standing struct {
	recipes.Answer
	corosync   bool            // runs
	inactive   string          // a unit of Member.Then that does not
	listed     map[string]bool // the ids in its running node list
	passive    bool            // it would start no resources on its own
	pending    bool            // it has new files, but runs with the old ones
	configured bool            // it has a configuration other than that of Debian's package
	votes      bool            // its quorum settings differ
	takenPort  string          // see [actual.takenPort]
	differs    string          // the most disruptive difference of its files or its daemon, if that needs agreement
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
	daemon := parseDaemon(asked)
	s.takenPort = daemon.inUse.takenPort(want)
	behind, _ := daemon.behind(want)
	switch kind := classify(has, want); {
	case sum != d.KeySum, behind == transport && daemon.otherKey:
		s.differs = "the key"
	case kind == transport, behind == transport:
		s.differs = "the transport"
	case !has.sameNodes(want), behind == nodeList:
		s.differs = "the node list"
	case s.votes, deviceDiffers(asked, want):
		s.differs = "the quorum device"
	}
	return s
}

// deviceDiffers reports whether corosync-qdevice has to restart on all nodes together.
func deviceDiffers(status string, want configuration) bool {
	for pattern, value := range map[string]string{
		loaded.ArbiterHost:       want.settings["quorum.device.net.host"],
		loaded.ArbiterAlgorithm:  loaded.AlgorithmTitle(want.settings["quorum.device.net.algorithm"]),
		loaded.ArbiterTieBreaker: "lowest",
	} {
		found := regexp.MustCompile("(?m)^" + pattern + "$").FindStringSubmatch(status)
		if found != nil && found[1] != value {
			return true
		}
	}
	return false
}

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
