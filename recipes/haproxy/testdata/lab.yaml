# Two VRRP nodes with a hand-written haproxy.cfg. One of them is also the bastion.
all:
  children:
    hypervisors:
      hosts:
        localhost:
          ansible_connection: local
    vrrp:
      hosts:
        busybox: {ansible_host: 127.0.0.1, ansible_port: 22023, hrun_address: 192.168.1.9/24}
        lb2: {ansible_host: 192.168.1.10, hrun_address: 192.168.1.10/24, hrun_via: busybox}
    machines:
      children: {vrrp: {}}
      vars:
        ansible_user: debian
        ansible_become: true
        hrun_ssh_ca: ssh-ca
        ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts
  vars:
    vm: {lab: vrrp, nic: eno1}
    vrrp:
      verify: {from: lb2}
      proxy:
        file: haproxy.cfg
        certificates: {site: {chain: {file: site.pem}}}
