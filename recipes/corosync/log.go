package corosync

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The logs that the packages rotate. SELinux labels only the second for the cluster.
const (
	debianLog = "/var/log/corosync/corosync.log"
	rpmLog    = "/var/log/cluster/corosync.log"
)

// unusableLog matches paths that look writable to root.
var unusableLog = lazyregexp.New(`^/(proc|sys)/`)

// withLog returns the task that build makes of the configuration and the path of its
// log. The default path is that of the host's own package.
func (m Member) withLog(body string, build func(body, log string) tasks.Task) tasks.Task {
	t := build(body, m.LogFile)
	if m.LogFile != debianLog {
		return t
	}
	const key = "logfile: "
	return bySystem{Name: t.String(), Debian: t, RPM: build(strings.Replace(body, key+debianLog, key+rpmLog, 1), rpmLog)}
}

// logDirectory returns the task that creates the directory of the log.
func (m Member) logDirectory() tasks.Task {
	t := m.withLog("", func(_, log string) tasks.Task {
		return file.Directory{Path: path.Dir(log), Mode: 0o755, Owner: "root:root"}
	})
	if either, is := t.(bySystem); is {
		either.Name = "directory of corosync's log"
		return either
	}
	return t
}

// bySystem is a task that differs on RHEL, Fedora and SUSE. Its probe tells the
// system, because a fact would cost every run a round trip.
type bySystem struct {
	Name        string
	Debian, RPM tasks.Task // both are Samplers
}

var (
	_ tasks.Sampler    = bySystem{}
	_ tasks.Questioner = bySystem{}
)

// onRPM starts a condition on the system. It starts no process.
const onRPM sh.Script = `corosync_rpm=
[ ! -r /etc/os-release ] || while IFS='=' read -r corosync_key corosync_value; do
	case $corosync_key in ID|ID_LIKE) case $corosync_value in *rhel*|*fedora*|*centos*|*suse*) corosync_rpm=yes ;; esac ;; esac
done </etc/os-release
if [ -n "$corosync_rpm" ]; then
`

func (b bySystem) String() string { return b.Name }

// Probe prints what the host's task prints, after the line "rpm" on such a system.
func (b bySystem) Probe() sh.Script {
	return onRPM + "echo rpm\n" + b.RPM.Probe() + "\nelse\n" + b.Debian.Probe() + "\nfi"
}

// Question is Debian's, and answers for the other systems if theirs needs the same query.
func (b bySystem) Question() tasks.Question {
	q, rpm := tasks.QuestionOf(b.Debian), tasks.QuestionOf(b.RPM)
	if q.Answer == "" {
		return q
	}
	if rpm.Answer == "" || rpm.Query != q.Query || rpm.Subject != q.Subject {
		rpm.Answer = "false"
	}
	q.Probe, q.Answer = b.Probe(), onRPM+"echo rpm\n"+rpm.Answer+"\nelse\n"+q.Answer+"\nfi"
	return q
}

// Plan is that of the host's task.
func (b bySystem) Plan(got string) (tasks.Change, error) {
	got, rpm := strings.CutPrefix(got, "rpm\n")
	if !rpm {
		return b.Debian.Plan(got)
	}
	c, err := b.RPM.Plan(got)
	if c.Expected != "" {
		c.Expected = "rpm\n" + c.Expected
	}
	return c, err
}

// Effects are those of the host's task.
func (b bySystem) Effects(got string) tasks.Effects {
	task := b.Debian
	rest, rpm := strings.CutPrefix(got, "rpm\n")
	if rpm {
		task = b.RPM
	}
	e, _ := effect.Of(task, rest)
	return effect.Section(strings.TrimSuffix(got, rest), e)
}

// Sample is a Debian host.
func (b bySystem) Sample() (before, after string) { return b.Debian.(tasks.Sampler).Sample() }
