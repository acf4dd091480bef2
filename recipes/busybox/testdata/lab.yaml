# A bastion, and a node that nobody has a key for.
all:
  children:
    hypervisors:
      hosts:
        localhost:
          ansible_connection: local
    bastions: {hosts: {busybox: {ansible_host: 127.0.0.1, ansible_port: 22022, hrun_address: 192.168.4.30/27}}}
    hapx: {hosts: {hapx-node01: {hrun_address: 192.168.4.21/27, hrun_via: busybox}}}
    machines:
      children: {bastions: {}, hapx: {}}
      vars:
        ansible_user: debian
        ansible_become: true
        hrun_ssh_ca: ssh-ca
        ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts
  vars:
    vm: {lab: hapx}
    busybox:
      names: {kube-mast01: 192.168.1.21}
      forward: true
      dhcp: {from: 192.168.4.10, to: 192.168.4.15}
