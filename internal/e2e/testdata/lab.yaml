# A bastion and two nodes, with the packages that the tests install.
all:
  children:
    hypervisors:
      hosts:
        localhost:
          ansible_connection: local
    bastions: {hosts: {busybox: {ansible_host: 127.0.0.1, ansible_port: 22022, hrun_address: 192.168.4.30/27}}}
    nodes:
      hosts: {node01: {hrun_address: 192.168.4.21/27}, node02: {hrun_address: 192.168.4.22/27}}
      vars: {hrun_via: busybox}
    machines:
      children: {bastions: {}, nodes: {}}
      vars:
        ansible_user: debian
        ansible_become: true
        hrun_ssh_ca: ssh-ca
        ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts
  vars:
    vm: {lab: hapx, packages: [cron, haproxy, kmod, nftables, tree]}
