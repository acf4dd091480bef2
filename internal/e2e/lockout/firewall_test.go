//go:build lab && soak

package lockout_test

import (
	"fmt"
	"testing"
)

func TestSoakFirewalls(t *testing.T) {
	t.Run("rules", testRules)
	t.Run("ufw", testUFW)
	t.Run("firewalld", testFirewalld)
}

func testRules(t *testing.T) {
	s := start(t)
	s.Sh("box", `apt-get install -qy iptables && iptables -A INPUT -p tcp --dport 7 -m comment --comment echo -j DROP &&
iptables -t nat -A POSTROUTING -s 172.17.0.0/16 -j MASQUERADE && sed -i '1i flush ruleset' /etc/nftables.conf &&
nft 'table ip own { chain POSTROUTING { type nat hook postrouting priority 100; ip saddr 10.9.0.0/16 masquerade; }; }' &&
nft 'table ip6 filter { chain INPUT { type filter hook input priority 0; tcp dport { 7, 9 } drop; }; }' &&
nft 'table ip mangle { chain marks { type filter hook input priority -150; tcp dport 7 meta mark set 1; }; }'`)
	const reject = "{ type filter hook input priority 0; tcp dport 22 tcp flags syn reject; }"
	for _, c := range [][2]string{
		{"iptables", "iptables -A INPUT -p tcp --dport 22 --syn -j REJECT"},
		{"legacy", "iptables-legacy -A INPUT -p tcp --dport 22 --syn -j REJECT"},
		{"redirect", "iptables -t nat -A PREROUTING -p tcp --dport 22 -j DNAT --to-destination 192.168.99.1:23"},
		{"capital chain", "nft 'table ip firewall { chain INPUT " + reject + "; }'"},
		{"chain in the table of iptables", "nft 'table ip filter { chain more " + reject + "; }'"},
	} {
		t.Run(c[0], func(t *testing.T) { s.undoes(t, "\n- command: "+c[1], "") })
	}
	t.Run("the old file flushes all", func(t *testing.T) { wantText(t, s.undoes(t, dropPort22, reloadRules), "has undone the run") })
}

func testUFW(t *testing.T) {
	s := start(t, "ufw")
	s.Sh("box", "apt-get install -qy ufw")
	t.Run("enable", func(t *testing.T) { wantText(t, s.undoes(t, "\n- ufw: {state: enabled}", ""), "has undone the run") })
	s.Sh("box", "ufw allow 22/tcp && ufw --force enable")
	t.Run("command", func(t *testing.T) { s.undoes(t, "\n- command: ufw reject 22/tcp", "") })

	t.Run("undo of a new port", func(t *testing.T) {
		s.apply(t, 0, `
- {copy: {dest: /etc/ssh/sshd_config.d/port.conf, content: Port 2222}, notify: apply}
- ufw: {rule: allow, port: "2222", proto: tcp}
- ufw: {rule: reject, port: "22", proto: tcp}`, restartSSH)
		undo := []string{"undo", "last", "--yes", "-e", "ansible_port=2222", "--lockout-timeout", "20s"}
		wantText(t, s.hrun(t, 2, undo...), "has taken back the undo; a new login works again")
		s.hrun(t, 0, "exec", "box", "-e", "ansible_port=2222", "--", "ufw allow 22/tcp")
		wantText(t, s.hrun(t, 0, undo...), "only accepts the login from before the undone run")
	})

	t.Run("undo of a new port without a recorded login", func(t *testing.T) {
		s.apply(t, 0, "\n- {copy: {dest: /etc/ssh/sshd_config.d/port.conf, content: Port 2222}, notify: apply}", restartSSH)
		s.hrun(t, 0, "exec", "box", "-e", "ansible_port=2222 hrun_record=false", "--", "sed -i /^login/d /var/lib/hrun/record-1/*/log")
		wantText(t, s.hrun(t, 0, "undo", "last", "--yes", "-e", "ansible_port=2222"), "(user admin, port 22)")
	})

	s.Sh("box", "ufw limit 22/tcp")
	forget := func() { s.Sh("box", "echo / >/proc/net/xt_recent/DEFAULT") }
	const own = "\n- {copy: {dest: /tmp/own, content: x}, vars: {ansible_become: false}}"
	t.Run("limit and two accounts", func(t *testing.T) {
		s.keeps(t, own, "")
		wantText(t, s.Sh("box", "cat /proc/net/xt_recent/DEFAULT"), "oldest_pkt: 4 ") // two connections are the run's own
		forget()
		s.hrun(t, 0, "undo", "last", "--yes")
	})
	t.Run("limit and many batches", func(t *testing.T) {
		forget()
		var plays string
		for i := range 9 {
			plays += fmt.Sprintf("- {hosts: box, serial: 1, gather_facts: false, vars: {ansible_become: %v}, tasks: [copy: {dest: /tmp/%d, content: x}]}\n", i != 3, i)
		}
		s.write(t, "batches.yml", plays)
		s.hrun(t, 0, guarded("apply", "batches.yml")...)
	})
	t.Run("limit and a lockout", func(t *testing.T) {
		forget()
		s.undoes(t, dropPort22, "{name: apply, command: nft -f /etc/nftables.conf}")
	})
}

func testFirewalld(t *testing.T) {
	s := start(t, "firewalld")
	s.Sh("box", `apt-get install -qy firewalld && sed -i 's/^IPv6_rpfilter=.*/IPv6_rpfilter=no/' /etc/firewalld/firewalld.conf &&
systemctl restart firewalld && firewall-cmd --add-port=8080/tcp`)
	t.Run("task", func(t *testing.T) {
		wantText(t, s.undoes(t, "\n- firewalld: {service: ssh, state: disabled, permanent: true, immediate: true}", ""), "has undone the run")
	})
	t.Run("command", func(t *testing.T) {
		s.undoes(t, "\n- shell: firewall-cmd --permanent --remove-service=ssh && firewall-cmd --reload", "")
	})
	s.Sh("box", "firewall-cmd --remove-port=8080/tcp && ! nft list ruleset | grep 8080")
}
