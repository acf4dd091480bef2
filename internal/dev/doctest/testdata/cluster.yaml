# The reader's own machines in cluster/setup.md. labtest replaces the lab's name and port.
all:
  children:
    hypervisors:
      hosts:
        localhost:
          ansible_connection: local
    machines:
      hosts:
        lb1: {hrun_address: 192.0.2.11/24, ansible_host: 127.0.0.1, ansible_port: 22022}
        lb2: {hrun_address: 192.0.2.12/24, hrun_via: lb1}
        lb3: {hrun_address: 192.0.2.13/24, hrun_via: lb1}
      vars:
        ansible_user: debian
        ansible_become: true
        ansible_ssh_private_key_file: ~/.ssh/id_ed25519
        ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts
  vars:
    vm:
      lab: hapx
      nic: eno1
      key: ~/.ssh/id_ed25519.pub
      packages: [corosync, corosync-qdevice, corosync-qnetd, crmsh, curl, haproxy, nftables, pacemaker]
