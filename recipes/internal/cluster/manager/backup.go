package manager

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/nftables"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A node's backup is a private directory. It has the program that restores it, so that its
// format does not depend on the version of hrun that comes next:
//
//	restore   the program; it appears last, and its removal discards the backup
//	armed     the node may have been changed, so restore has to run
//	paths     a line "N PATH" for each copy, which is saved/N
//	active    the units that were running; enabled is likewise
//	served    the old recipe's name and the VIPs that this node held; empty on a new node
//	notes     variables for restore
const (
	backupDir   = "/var/lib/hrun-move"
	restoreUnit = "hrun-move.service"

	// restoredNote remains after a restore. It is a copy of the file served.
	restoredNote = "/run/hrun-move.restored"

	firewallUnit = "hrun-firewall.service"
)

// restoreUnitBody runs the restore outside the SSH session, only once at a time, and after a reboot.
const restoreUnitBody = `# Written by hrun; changes are lost.
[Unit]
Description=Restores the old cluster after an unfinished move
ConditionPathExists=` + backupDir + `/restore
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Service]
Type=oneshot
ExecStart=/bin/sh ` + backupDir + `/restore

[Install]
WantedBy=multi-user.target
`

// hasBackup succeeds if the node has a complete backup.
const hasBackup sh.Script = "[ -e " + backupDir + "/restore ]"

// removeBackup is safe to interrupt, since its first command makes the rest inert.
const removeBackup sh.Script = `rm -f ` + backupDir + `/restore &&
rm -f ` + units + `multi-user.target.wants/` + restoreUnit + ` ` + units + restoreUnit + ` &&
rm -rf ` + backupDir

// discardBackup is not for the restore itself: once systemd has found its unit gone, the default
// timeout applies, and a slow restore would end as failed.
const discardBackup = removeBackup + " &&\nsystemctl daemon-reload"

// restoreBackup restores a backup that is armed, and waits for that.
const restoreBackup sh.Script = `if ` + hasBackup + ` && [ -e ` + backupDir + `/armed ]; then
	systemctl start ` + restoreUnit + ` || ! ` + hasBackup + ` || { journalctl --quiet --output=cat --lines=5 --unit=` + restoreUnit + ` >&2; exit 1; }
fi
[ ! -e ` + backupDir + ` ] || { ` + discardBackup + `; }`

// backup saves all that a retirement removes or that either recipe replaces on a node.
type backup struct {
	Old, New Manager
	NewVIPs  []vip.Address // a daemon that is killed leaves them behind
}

var _ tasks.Sampler = backup{}

func (backup) String() string { return "backup of the old cluster" }

// Probe prints "saved" if there is a backup, and "moved" if the node has only the new manager.
func (b backup) Probe() sh.Script {
	return "if " + hasBackup + "; then echo saved; elif " + b.New.ours() + " && ! " + b.Old.ours() + "; then echo moved; fi"
}

// Plan makes the backup.
func (b backup) Plan(got string) (c tasks.Change, err error) {
	switch got {
	case "saved\n", "moved\n":
	case "":
		c.Differ(backupDir, "absent", "present", b.save())
	default:
		err = fmt.Errorf("the probe printed %q", got)
	}
	return c, err
}

// Effects implements [tasks.Declarer].
func (backup) Effects(string) tasks.Effects { return moveEffects() }

// Sample simulates a node without a backup.
func (backup) Sample() (before, after string) { return "", "saved\n" }

// savedUnits returns the units of both recipes, in the order in which they stop.
func savedUnits() []string {
	hapx, vrrp, shared := Pacemaker.footprint(), Keepalived.footprint(), sharedFootprint()
	return slices.Concat(hapx.helpers(), vrrp.helpers(), shared.helpers(),
		[]string{string(Keepalived), string(Pacemaker)}, hapx.daemons, shared.daemons, []string{firewallUnit})
}

// savedFiles returns shell patterns. They include the pending handlers of every corosync cluster.
func savedFiles() string {
	all := []string{firewallRules, units + firewallUnit, units + "nftables.service.d/hrun-firewall.conf"}
	for _, f := range []footprint{Pacemaker.footprint(), Keepalived.footprint(), sharedFootprint()} {
		all = slices.Concat(all, f.paths(), f.data)
	}
	return strings.ReplaceAll(strings.Join(all, " "), `"$cluster"`, "*")
}

// savedDirectories are saved by their content, since one may be a link or a mount point.
const savedDirectories = "/etc/haproxy /etc/corosync /etc/keepalived /var/lib/pacemaker/cib /etc/firewalld/zones"

// firewalldZones prints a checksum of firewalld's permanent rules.
const firewalldZones sh.Script = `cat /etc/firewalld/zones/*.xml 2>/dev/null | cksum`

func (b backup) save() sh.Script {
	return `set +f
rm -rf ` + backupDir + ` && mkdir -m 700 ` + backupDir + ` && cd ` + backupDir + ` && mkdir saved && : >paths && : >active && : >enabled || exit
systemctl reset-failed ` + restoreUnit + ` 2>/dev/null
n=0
for path in ` + sh.Script(savedFiles()) + ` $(printf '%s/. ' ` + savedDirectories + `); do
	case $path in /run/*) continue ;; esac
	[ -e "$path" ] || continue
	n=$((n + 1))
	cp -a "$path" "saved/$n" && printf '%s %s\n' $n "$path" >>paths || exit
done
for unit in ` + sh.Script(strings.Join(savedUnits(), " ")) + `; do
	state=` + unitState(`"$unit"`) + ` || exit
	case $state in *ActiveState=active* | *ActiveState=reloading*) echo "$unit" >>active || exit ;; esac
	case $state in *UnitFileState=enabled-runtime*) ;; *UnitFileState=enabled*) echo "$unit" >>enabled || exit ;; esac
done
if ` + b.Old.ours() + `; then echo ` + sh.Word(b.Old.recipe()) + ` $(` + b.Old.held() + `); fi >served &&
printf '%s\n' "$hrun_state" "$(` + b.invocation() + `)" >notes &&
` + sh.Feed([]byte(restoreUnitBody), "cat >"+units+restoreUnit) + ` || exit
` + sh.Feed([]byte(b.restore()), "cat >new") + ` || exit
sync -f . && mv new restore && systemctl daemon-reload`
}

// held prints the node's addresses that the manager's configuration has as VIPs.
func (m Manager) held() sh.Script {
	find := `grep -qsF "value=\"$address\"" ` + sh.Script(maintenance.CIB)
	if m == Keepalived {
		find = `grep -qs "^[[:space:]]*$address/" ` + sh.Word(m.config())
	}
	return "for address in $(" + addresses + "); do ! " + find + ` || echo "$address"; done`
}

// addresses prints the node's addresses.
const addresses sh.Script = `ip -o addr show | awk '{ sub("/.*", "", $4); print $4 }'`

// invocation prints an ID that changes when the old manager restarts, or nothing unless it runs.
func (b backup) invocation() sh.Script {
	unit := sh.Word(string(b.Old))
	return "! systemctl is-active --quiet " + unit + " || systemctl show --value -p InvocationID " + unit
}

// restore returns the program that puts the node back. It can be repeated. If the old manager
// has never stopped, only its helpers can have, so the service is not interrupted.
func (b backup) restore() sh.Script {
	return `cd ` + backupDir + ` && { read -r hrun_state && read -r invocation; } <notes || exit
if [ -z "$invocation" ] || [ "$invocation" != "$(` + b.invocation() + `)" ]; then
` + b.stopAll() + "\n" + restoreFiles() + `
fi
for unit in ` + sh.Script(strings.Join(startOrder(), " ")) + `; do
	! grep -qxF "$unit" active || systemctl start "$unit" || echo "$unit does not start" >&2
done
cat served >` + restoredNote + `
cd /
` + removeBackup + "\n"
}

func startOrder() []string {
	all := savedUnits()
	slices.Reverse(all)
	return all
}

// stopAll stops and disables the units of both recipes, and releases the new VIPs.
func (b backup) stopAll() sh.Script {
	var lines []sh.Script
	for _, unit := range savedUnits() {
		lines = append(lines,
			`case $(`+sh.Cmd("systemctl", "show", "--value", "-p", "ActiveState", unit)+`) in failed) ;; *) `+sh.Group(stopUnit(unit))+" 2>/dev/null ;; esac",
			sh.Cmd("systemctl", "reset-failed", unit)+" 2>/dev/null",
			sh.Cmd("systemctl", "disable", "--no-reload", unit)+" 2>/dev/null")
	}
	lines = append(lines, sh.Subshell(killProxy))
	for _, a := range b.NewVIPs {
		lines = append(lines, sh.Cmd("ip", "addr", "del", a.VIP.String(), "dev", a.NIC)+" 2>/dev/null")
	}
	var script sh.Script
	for _, line := range lines {
		script += line + "\n"
	}
	return script
}

// restoreFiles replaces the files, and has systemd and the firewalls read them. A node that has
// booted without them also needs its tmpfiles applied.
func restoreFiles() sh.Script {
	return `zones=$(` + firewalldZones + `)
rm -rf ` + sh.Script(savedFiles()) + ` || exit
while read -r n path; do
	case $path in
	*/.) find "$path" -mindepth 1 -delete && cp -a "saved/$n/." "$path" ;;
	*) mkdir -p "${path%/*}" && rm -rf "$path" && cp -a "saved/$n" "$path" ;;
	esac || exit
done <paths
systemctl daemon-reload || exit
while read -r unit; do systemctl enable --no-reload "$unit" || exit; done <enabled
systemctl daemon-reload
systemd-tmpfiles --create --prefix=/run/haproxy
[ -e ` + firewallRules + ` ] || ` + sh.Feed([]byte(nftables.Table{Name: "hrun", Absent: true}.Text()), "nft -f - 2>/dev/null") + `
[ "$zones" = "$(` + firewalldZones + `)" ] || ! systemctl is-active --quiet firewalld || firewall-cmd --reload
sync -f /etc`
}
