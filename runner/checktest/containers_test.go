//go:build lab

package checktest_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// prepare installs cron, and makes two toy packages the only ones on offer. Each brings a
// directory, a file, a user with a group, and a unit that it enables and starts.
const prepare = `set -e
apt-get update -qq
DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends cron
systemctl disable --now cron
mkdir -p /opt/toys /opt/clean
cd /opt/toys
for name in toyweb toydb; do
	mkdir -p $name/DEBIAN $name/etc/$name $name/lib/systemd/system
	echo port=1 >$name/etc/$name/main.conf
	printf '%s' "$unit" >$name/lib/systemd/system/$name.service
	cd $name/DEBIAN
	printf 'Package: %s\nVersion: 1\nArchitecture: all\nMaintainer: Test <test@example.org>\nDescription: toy\n' $name >control
	echo /etc/$name/main.conf >conffiles
	printf '#!/bin/sh\n%s\n' "getent group $name || groupadd -r $name; id $name || useradd -r -g $name $name
		systemctl daemon-reload; systemctl enable --now $name; true" >postinst
	printf '#!/bin/sh\n%s\n' "systemctl disable --now $name; true" >prerm
	printf '#!/bin/sh\n%s\n' "systemctl daemon-reload" >postrm
	chmod 755 postinst prerm postrm
	cd ../..
	dpkg-deb -Znone -b $name $name.deb
	cat $name/DEBIAN/control >>Packages
	printf 'Filename: ./%s.deb\nSize: %s\nSHA256: %s\n\n' $name $(wc -c <$name.deb) $(sha256sum <$name.deb | cut -c-64) >>Packages
done
printf 'Date: %s\nSHA256:\n %s %s Packages\n' "$(date -Ru)" $(sha256sum <Packages | cut -c-64) $(wc -c <Packages) >Release
rm -f /etc/apt/sources.list.d/*
echo 'deb [trusted=yes] copy:/opt/toys ./' >/etc/apt/sources.list
apt-get update -qq
cd /etc
cp -p passwd shadow group gshadow subuid subgid /opt/clean
`

const unitText = `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true
[Install]
WantedBy=multi-user.target
`

const (
	allUnits = "toyweb toydb toyjob"

	// managed are the paths that scenarios may create.
	managed = "/srv/site /etc/toy* /etc/cron.d/toy* /home/alice /home/bob /home/toy* " +
		"/etc/systemd/system/toy* /etc/systemd/system/*.wants/toy* /var/lib/hrun/owed/*"
)

const cleanUp = `
for unit in ` + allUnits + `; do systemctl stop $unit; done
for name in toyweb toydb; do [ ! -e /var/lib/dpkg/info/$name.list ] || dpkg --purge $name || exit; done
rm -rf ` + managed + ` /var/spool/cron/crontabs/* &&
cp -p /opt/clean/* /etc &&
systemctl daemon-reload && systemctl reset-failed &&
mkdir -p /srv/site/a /srv/site/b
`

// system prints the state of all but files. It leaves out the dates in the shadow file, and the
// comments in which crontab names the time and its temporary file. UnitFileState would depend on when
// it was first asked for, because systemd caches it.
const system = `
cat /etc/passwd /etc/group
cut -d: -f1,2 /etc/shadow
grep -rv '^# ' /var/spool/cron/crontabs
dpkg-query -W -f '${Package} ${Status}\n' toyweb toydb 2>/dev/null | grep -v not-installed
systemctl show -p Id,LoadState,ActiveState ` + allUnits + ` | paste -s
for unit in ` + allUnits + `; do echo "$unit $(systemctl is-enabled $unit 2>/dev/null)"; done
`

// containerSite returns hosts that are containers with systemd.
func containerSite(t *testing.T) site {
	t.Helper()
	c := containertest.Start(t, "all: {hosts: {a: {}, b: {}}}", vm.Parameters{Packages: []string{"cron"}})
	options := c.Options()
	options.Reporter = nil
	// This may run in a subtest, which must not end its parent.
	run := func(script string) string {
		results, err := runner.New(c.Inventory, options).Exec(t.Context(), "a,b", sh.Script(script))
		if err != nil {
			t.Errorf("%s: %v: %s%s", script, err, results["a"].Stderr, results["b"].Stderr)
		}
		var b strings.Builder
		for host, result := range results {
			for line := range strings.Lines(result.Stdout) {
				b.WriteString(host + ": " + line)
			}
		}
		return b.String()
	}
	run("unit='" + unitText + "'\n" + prepare)
	if t.Failed() {
		t.FailNow()
	}
	return site{
		inventory: c.Inventory, options: options, project: t.TempDir(), root: "/srv/site",
		each:     func(script string) string { return run("cd /srv/site/$(hostname -s) || exit\n" + script) },
		reset:    func() { run(cleanUp) },
		describe: func(format string) string { return run(system + listing(format, managed)) },
	}
}
