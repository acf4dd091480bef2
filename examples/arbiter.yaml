# HAProxy and a VIP on two existing machines, with an arbiter.
#
# The arbiter is a third machine that only votes, which prevents split-brain. Set
# your addresses, user and interface in the inventory, then run:
#
#   hrun apply hapx -i examples/arbiter.yaml --check --diff
#   hrun apply hapx -i examples/arbiter.yaml
#   hrun apply hapx/verify -i examples/arbiter.yaml
#
# See https://github.com/hrun-dev/hrun/blob/main/docs/cluster/setup.md
all:
  children:
    hapx:
      hosts:
        lb1: {ansible_host: 192.0.2.11, hrun_address: 192.0.2.11/24}
        lb2: {ansible_host: 192.0.2.12, hrun_address: 192.0.2.12/24}
    # The arbiter must not fail together with a node. It can be in another network,
    # as long as the nodes can reach TCP port 5403 at its hrun_address.
    arbiters:
      hosts:
        witness: {ansible_host: 198.51.100.5, hrun_address: 198.51.100.5/24}
  vars:
    ansible_user: admin
    ansible_become: true
    hapx:
      cluster: kube-api
      arbiter: witness
      vip: 192.0.2.10/24
      nic: eno1 # must have the same name on every node
      verify: {from: lb1} # the host that tests the VIP; by default the control node
      failover: {crash: 15s} # the allowed outage; the arbiter's vote takes a few seconds
      # Only the nodes' own network and those listed can connect. hrun refuses rules
      # that would lock it out. Other services on the nodes need accept: [...].
      firewall:
        enabled: true
        admins: [] # networks that may use SSH, such as 198.51.100.0/24
        clients: [] # networks that may use the proxy
      proxy:
        check: {path: /readyz, tls: true, disconnect: true} # use only API servers that are ready
        no_resolvers: true # the backends are addresses, not names
        servers:
          - {name: kube1, address: "192.0.2.21:6443"}
          - {name: kube2, address: "192.0.2.22:6443"}
          - {name: kube3, address: "192.0.2.23:6443"}
        # To enable a stats page that only the node itself can open, store a password
        # and replace no_stats with the stats line:
        #   openssl rand -hex 12 | tr -d '\n' | hrun secret set stats-password -i examples/arbiter.yaml
        #   stats: {bind: "127.0.0.1:32700", password: {secret: stats-password}}
        no_stats: true
