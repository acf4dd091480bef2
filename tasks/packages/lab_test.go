//go:build lab

package packages_test

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/debconf"
	"github.com/hrun-dev/hrun/tasks/packages"
)

// limited is a recipe of one task with a timeout.
type limited struct {
	task    tasks.Task
	timeout time.Duration
}

func (l limited) Build(p *recipes.Play) error { return p.On("box", l) }

func (l limited) On(h *recipes.Host) error {
	h.Task(l.task).Timeout(l.timeout)
	return nil
}

// publishToys installs the package index, which hangs once if /hang exists, and offers plug, which triggers it.
const publishToys = `set -e
mkdir -p /srv/toys && cd /srv/toys && mkdir -p index/DEBIAN plug/DEBIAN plug/plugs
echo 'interest-noawait /plugs' >index/DEBIAN/triggers
printf '#!/bin/sh\nif rm /hang; then sleep 600; fi\necho "done" $(ls /plugs) >/index\n' >index/DEBIAN/postinst
chmod 755 index/DEBIAN/postinst
touch plug/plugs/plug
for name in index plug; do
	printf 'Package: %s\nVersion: 1\nArchitecture: all\nMaintainer: Test <test@example.org>\nDescription: toy\n' $name >$name/DEBIAN/control
	dpkg-deb -b $name
	cat $name/DEBIAN/control >>Packages
	printf 'Filename: ./%s.deb\nSize: %s\nSHA256: %.64s\n\n' $name "$(wc -c <$name.deb)" "$(sha256sum $name.deb)" >>Packages
done
rm -f /etc/apt/sources.list.d/*
echo 'deb [trusted=yes] copy:/srv/toys ./' >/etc/apt/sources.list
apt-get update && apt-get -y install index`

func TestLabTheNextRunFinishesAfterATimeout(t *testing.T) {
	box := containertest.Start(t, "box", vm.Parameters{})
	box.Sh("box", publishToys)
	answers := debconf.Answers{Package: "index", Reconfigure: true, Answers: []debconf.Answer{{Question: "index/colour", Value: "red"}}}
	for _, c := range []struct {
		task tasks.Task
		want string
	}{
		{packages.Set{Names: []string{"plug"}}, "done plug\n"},
		{answers, "done plug\n"},
		{packages.Set{Absent: []string{"plug"}, Purge: true}, "done\n"},
	} {
		box.Sh("box", "touch /hang && rm /index")
		_, err := box.Try(limited{c.task, 10 * time.Second})
		if err == nil {
			t.Fatalf("%s has not timed out", c.task)
		}
		box.Sh("box", "[ ! -e /hang ] && [ ! -e /index ]")
		second, third := box.Apply(limited{task: c.task}), box.Apply(limited{task: c.task})
		got := box.Sh("box", "cat /index && dpkg --audit")
		if second != 1 || third != 0 || got != c.want {
			t.Errorf("%s: %d and %d changes, and then %q", c.task, second, third, got)
		}
	}
}
