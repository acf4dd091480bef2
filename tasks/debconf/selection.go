package debconf

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/debconfdb"
	"github.com/hrun-dev/hrun/internal/hosttask/ported"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Selection answers one question, like Ansible's debconf module, and accepts an equal value that nobody has
// confirmed. Prefer [Answers], which can also reconfigure the package.
type Selection struct {
	Package, Question string
	Type              string // as in debconf-devel(7), such as boolean, select or password; or seen
	Value             string // a password is masked
	Unseen            bool   // debconf still asks the question
}

func (s Selection) task() ported.Task {
	a, fits := debconfdb.Answer{Package: s.Package, Question: s.Question, Type: s.Type, Value: s.Value, Unseen: s.Unseen}.Normal()
	var err error
	switch {
	case !fits || s.Package == "" || s.Question == "":
		err = errors.New("debconf needs one word each for the package and the question, and one line for the value")
	case !slices.Contains(strings.Fields("boolean error multiselect note password seen select string text title"), s.Type):
		err = fmt.Errorf("%q is not a type of debconf question", s.Type)
	}
	return ported.Task{Inner: a, Invalid: err}
}

var (
	_ tasks.Task      = Selection{}
	_ tasks.Sampler   = Selection{}
	_ tasks.Declarer  = Selection{}
	_ tasks.Secretive = Selection{}
)

// Validate checks the names and the type.
func (s Selection) Validate() error { return s.task().Invalid }

// String returns "debconf PACKAGE QUESTION".
func (s Selection) String() string { return s.task().String() }

// Probe prints the package's answers, with digests for passwords.
func (s Selection) Probe() sh.Script { return s.task().Probe() }

// Plan returns one step if the answer differs.
func (s Selection) Plan(got string) (tasks.Change, error) { return s.task().Plan(got) }

// Effects implements [tasks.Declarer].
func (s Selection) Effects(got string) tasks.Effects { return s.task().Effects(got) }

// Sample simulates a host without the answer.
func (s Selection) Sample() (before, after string) { return s.task().Sample() }

// Secrets returns the value of a password.
func (s Selection) Secrets() []sh.Secret {
	if s.Type != "password" {
		return nil
	}
	return []sh.Secret{sh.NewSecret(s.Value)}
}
