# The same two nodes are offered to both recipes.
all:
  children:
    hypervisors:
      hosts:
        localhost:
          ansible_connection: local
          ansible_become: true
    machines:
      children:
        bastions:
        nodes:
      vars:
        ansible_user: debian
        ansible_become: true
        hrun_ssh_ca: ssh-ca
        ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts
    bastions:
      hosts:
        busybox: {ansible_host: 127.0.0.1, ansible_port: 22022, hrun_address: 192.168.4.30/27}
    nodes:
      hosts:
        node1: {hrun_address: 192.168.4.21/27}
        node2: {hrun_address: 192.168.4.22/27}
      vars: {hrun_via: busybox}

  vars:
    vm:
      lab: hapx
      suite: bookworm
      nic: eth0
    busybox:
      api_servers: {api: 192.168.4.11}
    hapx:
      group: nodes
      arbiter: busybox
      vip: 192.168.4.20/27
      addresses: [{vip: 192.168.4.18/27}]
      nic: eth0
      proxy: # of hapx
        servers: [{name: api, address: "192.168.4.11:6443"}]
        stats: {password: not-the-default}
    vrrp:
      group: nodes
      vip: 192.168.4.20/27
      addresses: [{vip: 192.168.4.18/27}]
      nic: eth0
      proxy: # of vrrp
        servers: [{name: api, address: "192.168.4.11:6443"}]
