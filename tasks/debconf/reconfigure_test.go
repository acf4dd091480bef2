package debconf

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

func reconfigured(colour string) Answers {
	a := wanted(colour)
	a.Reconfigure = true
	return a
}

// stopped returns a host on which dpkg-reconfigure has stopped at the start of the package's postinst.
func stopped(t *testing.T, stop string) *taskstest.Host {
	t.Helper()
	h := host(wanted("blue"), install)(t, "dash")
	h.Shell.Env = append(h.Shell.Env, "hrun_state=/var/lib/hrun")
	const postinst = "var/lib/dpkg/info/asking.postinst"
	debiantest.Write(t, h, postinst, "#!/bin/sh\n"+stop+"\n")
	_, r := h.Apply(reconfigured("red"))
	if r.Status == 0 {
		t.Fatal("dpkg-reconfigure has not stopped")
	}
	debiantest.Write(t, h, postinst, asking.Scripts["postinst"])
	return h
}

// converge applies and verifies the task, and returns its differences.
func converge(t *testing.T, h *taskstest.Host, task tasks.Task) string {
	t.Helper()
	c, r := h.Apply(task)
	left, err := h.Plan(task)
	if r.Status != 0 || err != nil || !left.Empty() {
		t.Fatalf("%s: %v, %v, left %q", task, r.Err(), err, taskstest.Differences(left))
	}
	return taskstest.Differences(c)
}

func TestAnUnfinishedReconfigurationIsRepeated(t *testing.T) {
	for _, stop := range []string{"exit 1", "kill -KILL $PPID"} {
		h := stopped(t, stop)
		got := converge(t, h, reconfigured("red"))
		if got != "dpkg-reconfigure: unfinished -> finished\n" || !strings.HasPrefix(said(t, h), "red ") {
			t.Errorf("%s: shows %q, and the package has %q", stop, got, said(t, h))
		}
	}
}

func TestOtherAnswersFinishAReconfiguration(t *testing.T) {
	h := stopped(t, "exit 1")
	converge(t, h, reconfigured("green"))
	if !strings.HasPrefix(said(t, h), "green ") {
		t.Errorf("the package has %q", said(t, h))
	}
}

func TestTheTriggersOfAReconfigurationAreFinished(t *testing.T) {
	h := stopped(t, "exit 1")
	debiantest.Publish(t, h, debiantest.Package{Name: "index", Version: "1", Scripts: map[string]string{
		"triggers": "interest index\n", "postinst": "#!/bin/sh\necho \"$1\" >/opt/indexed\n",
	}})
	converge(t, h, packages.Set{Names: []string{"index"}})
	r := h.Run("dpkg-trigger --by-package asking index")
	if r.Status != 0 {
		t.Fatal(r.Err())
	}
	converge(t, h, reconfigured("red"))
	got := h.Run("cat /opt/indexed").Stdout
	if got != "triggered\n" || !strings.HasPrefix(said(t, h), "red ") {
		t.Errorf("the index has %q, and the package %q", got, said(t, h))
	}
}

func TestAMarkerNeedsReconfigureAndThePackage(t *testing.T) {
	h := stopped(t, "exit 1")
	without := converge(t, h, wanted("red"))
	converge(t, h, packages.Set{Absent: []string{"asking"}})
	removed := converge(t, h, reconfigured("red"))
	if without+removed != "" {
		t.Errorf("without Reconfigure %q, without the package %q", without, removed)
	}
}

func TestAMarkerConcernsOnlyItsOwnQuestions(t *testing.T) {
	other := Answers{Package: "asking", Answers: []Answer{{Question: "asking/other", Type: "string", Value: "big"}}}
	h := stopped(t, "exit 1")
	converge(t, h, other)
	other.Reconfigure = true
	if got := converge(t, h, other); got != "" {
		t.Errorf("shows %q", got)
	}
}
