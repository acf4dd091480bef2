//go:build lab

package clustertest

import "testing"

// Stop crashes the cluster's daemon, which must stay down once it is stopped or disabled, and
// otherwise come back.
func (c Cluster) Stop(t *testing.T) {
	daemon, supervisor := "corosync", "hrun-guard"
	if c.Recipe == "vrrp" {
		daemon, supervisor = "keepalived", "vrrp-watchdog"
	}
	// Unless it is frozen first, keepalived's child may notice its parent's end, and drop the VIP in good order.
	crash := "systemctl kill --signal=STOP " + daemon + " && systemctl kill --signal=KILL " + daemon + "\n"
	// The supervisor starts one sleep in each round.
	rounds := `main=$(systemctl show --value -p MainPID ` + supervisor + `) last=
for round in 1 2 3 4; do
	until now=$(pgrep -x -P "$main" sleep) && [ "$now" != "$last" ]; do sleep 0.2; done
	last=$now
done
`
	staysDown := rounds + "! systemctl is-active " + daemon + " && ! " + c.holds()

	// Until the repair, the node keeps the VIP without its daemon.
	active, passive := c.roles(t)
	broken, obstacle, repair := active, "mv /etc/corosync/authkey /root", "mv /root/authkey /etc/corosync"
	if c.Recipe == "vrrp" {
		broken, obstacle, repair = passive, "systemctl stop keepalived", "systemctl start keepalived"
	}
	c.On(t, broken, obstacle)
	c.On(t, active, crash+rounds+c.holds())
	c.On(t, active, "systemctl stop "+c.daemons())
	c.Eventually(t, active, "! "+c.holds())
	c.On(t, broken, repair)
	c.lossless(t, "a stopped node", func() { c.On(t, active, staysDown) })
	c.Apply(t, c.Recipe)

	_, passive = c.roles(t)
	c.lossless(t, "crashing the passive node", func() {
		c.On(t, passive, rounds+crash+rounds)
		c.Eventually(t, passive, "for unit in "+c.daemons()+"; do systemctl is-active $unit || exit; done")
		c.Apply(t, c.Recipe)
		c.On(t, passive, "systemctl disable "+c.daemons()+"\n"+crash+staysDown)
		c.Apply(t, c.Recipe)
	})
}
