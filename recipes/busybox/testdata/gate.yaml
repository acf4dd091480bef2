# A gate between three networks. The machine "outside" has no route to the others.
all:
  children:
    hypervisors:
      hosts:
        localhost:
          ansible_connection: local
    bastions:
      hosts:
        busybox:
          ansible_host: 127.0.0.1
          ansible_port: 22022
          hrun_address: 192.168.4.129/25
          vm_machine: {aliases: [192.168.4.254/25]}
    machines:
      children: {bastions: {}}
      hosts:
        inside:
          hrun_address: 192.168.4.131/25
          hrun_via: busybox
          vm_machine: {gateway: 192.168.4.254, nameservers: [192.168.4.129]}
        outside: {hrun_address: 198.51.100.2/24, hrun_via: busybox, vm_machine: {network: wan}}
      vars:
        ansible_user: debian
        ansible_become: true
        hrun_ssh_ca: ssh-ca
        ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts
  vars:
    vm:
      lab: hapx
      nic: enp0s3.43
      packages: [dnsmasq, nftables]
      networks:
        - {name: vip, nic: enp0s3.41, addresses: {busybox: 192.168.4.1/27}, unaddressed: [inside]}
        - {name: wan, nic: enp0s8, addresses: {busybox: 198.51.100.1/24}}
    busybox:
      dhcp: {from: 192.168.4.140, to: 192.168.4.150, router: 192.168.4.254}
      networks:
        - {nic: enp0s3.41, dhcp: {from: 192.168.4.5, to: 192.168.4.5, router: 192.168.4.30}}
      forward: true
      nat: [enp0s8]
      filter:
        input: [enp0s3.41, enp0s3.43]
        forward: [{from: enp0s3.43, to: enp0s8}]
      api_servers: {api1: 192.168.4.11, api2: 192.168.4.212}
      apt_sources: [{name: tools, uri: "file:/srv/tools", suite: /, disabled: true}]
