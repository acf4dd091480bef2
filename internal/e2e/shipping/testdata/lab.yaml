# Two web servers. The first also has the database, and leads to the second.
all:
  children:
    hypervisors:
      hosts:
        localhost:
          ansible_connection: local
    db: {hosts: {busybox: {}}}
    web:
      hosts:
        busybox: {ansible_host: 127.0.0.1, ansible_port: 22022, hrun_address: 192.168.4.30/27}
        node01: {hrun_via: busybox, hrun_address: 192.168.4.21/27}
    machines:
      children: {web: {}}
      vars:
        ansible_user: debian
        ansible_become: true
        hrun_record: shop
        hrun_ssh_ca: ssh-ca
        ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts
  vars:
    vm: {lab: hapx, packages: [curl, nftables, nginx-light, postgresql, postgresql-client]}
    deploy: {domain: shop.test}
