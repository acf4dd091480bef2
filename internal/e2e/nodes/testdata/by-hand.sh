# Sets up one of two nodes as an administrator might, without hrun.
set -e
mkdir -p /etc/corosync /etc/haproxy /usr/lib/ocf/resource.d/heartbeat
yes 'made by hand' | head -c 256 >/etc/corosync/authkey
cat >/etc/corosync/corosync.conf <<'END'
# made by hand
totem {
  version: 2
  cluster_name: by-hand
  ip_version: ipv4
  crypto_cipher: aes256
  crypto_hash: sha256
}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
nodelist {
  node {
    ring0_addr: hapx-node01.kube.demo
    name: hapx-node01
    nodeid: 1
  }
  node {
    ring0_addr: hapx-node02.kube.demo
    name: hapx-node02
    nodeid: 2
  }
}
END
sed -i /hapx-node/d /etc/hosts
for n in 1 2; do echo "192.168.4.2$n hapx-node0$n.kube.demo hapx-node0$n"; done >>/etc/hosts
cat >/etc/haproxy/haproxy.cfg <<'END'
# made by hand
listen stats
  bind *:32700
  mode http
  timeout client 10s
  timeout server 10s
  timeout connect 10s
  stats uri /
END
cat >/usr/lib/ocf/resource.d/heartbeat/haproxy <<'END'
#!/bin/sh
# made by hand
pid=/var/run/haproxy.pid
case $1 in
start) haproxy -D -f /etc/haproxy/haproxy.cfg -p $pid ;;
stop) [ ! -e $pid ] || { kill "$(cat $pid)"; rm $pid; } ;;
monitor) kill -0 "$(cat $pid)" || exit 7 ;;
meta-data) echo '<resource-agent name="haproxy"><version>1.0</version><parameters/><actions><action name="monitor" timeout="20s"/></actions></resource-agent>' ;;
*) exit 3 ;;
esac
END
chmod 755 /usr/lib/ocf/resource.d/heartbeat/haproxy
apt-get update -q </dev/null
DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends -o Dpkg::Options::=--force-confold corosync pacemaker crmsh haproxy </dev/null
systemctl disable --now haproxy
systemctl start pacemaker
touch /run/by-hand.done
