# haproxy on three nodes that share one address, on machines that are there
# already. When the link between them is cut, the two that still see each other
# serve, and the third stops: nothing needs to be said for that.
#
#   hrun apply hapx -i examples/three.yaml --check --diff    what would be done?
#   hrun apply hapx -i examples/three.yaml
#   hrun apply hapx/verify -i examples/three.yaml
#
# One more node is one more host at the end of the group. One less is named
# first, as removed: [lb2] under hapx: below, and taken out of the group when
# that is applied. docs/cluster.md tells the rest.
all:
  children:
    hapx:
      hosts:
        lb1: {ansible_host: 192.0.2.11, hrun_address: 192.0.2.11/24}
        lb2: {ansible_host: 192.0.2.12, hrun_address: 192.0.2.12/24}
        lb3: {ansible_host: 192.0.2.13, hrun_address: 192.0.2.13/24}
  vars:
    ansible_user: admin
    ansible_become: true
    hapx:
      cluster: kube-api
      vip: 192.0.2.10/24
      nic: eno1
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
        #   head -c 15 /dev/urandom | base64 | tr -d '\n' | hrun secret set stats-password -i examples/three.yaml
        #   stats: {bind: "127.0.0.1:32700", password: {secret: stats-password}}
        no_stats: true
