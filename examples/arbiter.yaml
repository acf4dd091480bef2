# haproxy on two nodes that share one address and cannot split, on machines that
# are there already: a third one, which runs nothing of the service, has a vote.
# Where the link between the nodes is cut, the node with its vote goes on and the
# other one stops.
#
#   hrun apply hapx -i examples/arbiter.yaml --check --diff    what would be done?
#   hrun apply hapx -i examples/arbiter.yaml
#   hrun apply hapx/verify -i examples/arbiter.yaml
#
# The lab of hapx.yaml has it with: -e hapx.arbiter=busybox
all:
  children:
    hapx:
      hosts:
        lb1: {ansible_host: 192.0.2.11, hrun_address: 192.0.2.11/24}
        lb2: {ansible_host: 192.0.2.12, hrun_address: 192.0.2.12/24}
    # Not where it would go down along with a node. The nodes reach it at its
    # hrun_address, TCP port 5403; it may be in another network.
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
      nic: eno1
      failover: {crash: 15s} # how long hapx/failover lets clients wait; the arbiter's vote takes some seconds
      # Only the nodes' own network and these can connect. hrun refuses a firewall
      # that would lock it out. Other services on the nodes need accept: [...].
      firewall:
        enabled: true
        admins: [] # networks that reach SSH, such as 198.51.100.0/24
        clients: [] # networks that reach the proxy
      proxy:
        no_resolvers: true # the servers are given by their addresses
        servers:
          - {name: kube1, address: "192.0.2.21:6443"}
          - {name: kube2, address: "192.0.2.22:6443"}
          - {name: kube3, address: "192.0.2.23:6443"}
        # There is no page with statistics, because its default password is well
        # known. To have one that only the node itself can open, create a random
        # password and replace no_stats by the line with stats:
        #   head -c 15 /dev/urandom | base64 | tr -d '\n' | hrun secret set stats-password -i examples/arbiter.yaml
        #   stats: {bind: "127.0.0.1:32700", password: {secret: stats-password}}
        no_stats: true
