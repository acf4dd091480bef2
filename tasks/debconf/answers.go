// Package debconf answers the questions that Debian packages ask when they are
// configured.
package debconf

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Answers preseeds debconf for a non-interactive installation. Put it before
// the [packages.Set] that installs the package. The questions come from the
// package's templates; debconf-show lists them for an installed package.
//
// An installed package keeps its old configuration unless Reconfigure is set,
// and the plan points that out. Some packages overwrite debconf's answers from
// their configuration files, so the answers do not persist.
//
// Only the default databases in /var/cache/debconf are read; see
// debconf.conf(5).
type Answers struct {
	Package string // the package that owns the questions
	Answers []Answer

	// Reconfigure runs dpkg-reconfigure after a change of the answers, if the
	// package is installed. If that fails or is interrupted, a marker on the
	// host makes the next run repeat it, after dpkg --configure -a.
	Reconfigure bool
}

// Answer is the answer to one question.
type Answer struct {
	Question string // e.g. "postfix/main_mailer_type"

	// Type is the template's type: string, boolean, select, multiselect, note,
	// text, title or password. Empty means string, or password if Secret is
	// set.
	Type string

	// Value is one line: for a boolean "true" or "false", for a multiselect
	// the choices with ", " between them. It may be empty.
	Value string

	// Secret is a Value that is never shown. The host stores it like any other
	// answer; only the password type goes in a root-only file.
	Secret sh.Secret
}

var (
	_ tasks.Task      = Answers{}
	_ tasks.Sampler   = Answers{}
	_ tasks.Secretive = Answers{}
)

// String returns "debconf PACKAGE".
func (a Answers) String() string { return "debconf " + a.Package }

// Secrets returns the answers that are secret.
func (a Answers) Secrets() []sh.Secret {
	var s []sh.Secret
	for _, answer := range a.Answers {
		if !answer.Secret.IsZero() {
			s = append(s, answer.Secret)
		}
	}
	return s
}

// locks are the files that debconf locks. It fails instead of waiting for them.
var locks = []string{database + "config.dat", database + "passwords.dat", database + "templates.dat"}

// Plan returns one step for all answers that differ, or else for an unfinished
// dpkg-reconfigure.
func (a Answers) Plan(got string) (c tasks.Change, err error) {
	k, err := parse(got)
	if err != nil {
		return c, err
	}
	var lines string
	var was, want []string
	for _, answer := range a.Answers {
		if is := k.answers[answer.Question]; is != answer.known() {
			lines += strings.Join([]string{a.Package, answer.Question, answer.kind(), answer.text()}, " ") + "\n"
			was = append(was, answer.Question+": "+answer.show(is))
			want = append(want, answer.Question+": "+answer.show(answer.known()))
		}
	}
	await := sh.Group(packages.Await(locks, 0))
	resumes := a.Reconfigure && k.unfinished && (k.installed || k.inTriggers)
	if lines == "" {
		if resumes {
			c.Differ("dpkg-reconfigure", "unfinished", "finished", sh.Lines(await, a.reconfigure(k)))
		}
		return c, nil
	}
	store := sh.Feed([]byte(lines), "debconf-set-selections >&2")
	do := []sh.Script{await, store}
	switch {
	case k.installed && a.Reconfigure, resumes:
		do = []sh.Script{await, a.mark(), store, a.reconfigure(k)}
	case k.installed:
		want = append(want, fmt.Sprintf("(%s is installed, and keeps what it was configured with until dpkg-reconfigure %s)", a.Package, a.Package))
	}
	c.Steps = []tasks.Step{{
		Op:    tasks.Update,
		Field: "answers",
		Was:   strings.Join(was, "\n"),
		Want:  strings.Join(want, "\n"),
		Do:    sh.Lines(do...),
	}}
	return c, nil
}
