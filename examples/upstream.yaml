# A local lab with the networks of "Kubernetes under the hood".
#
# The HAProxy nodes talk on VLAN 43, and the VIP is on VLAN 41, where they have no
# address. A gate routes between the networks, and provides DNS, DHCP and NAT.
#
# It needs root. If sudo asks for a password, add -K to the commands with vm.
#
#   hrun apply vm busybox hapx -i examples/upstream.yaml         # create everything
#   hrun apply hapx/verify -i examples/upstream.yaml             # check health
#   hrun apply busybox/down vm/down -i examples/upstream.yaml    # remove everything
#
# See https://github.com/hrun-dev/hrun/blob/main/docs/cluster/layouts.md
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
        hapx:
      vars:
        ansible_user: debian
        ansible_become: true
        hrun_ssh_ca: ssh-ca
        ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts-upstream

    # The bastion is also the gate. To use another machine, set busybox.gate.
    bastions:
      hosts:
        busybox:
          ansible_host: 127.0.0.1
          ansible_port: 22024
          hrun_address: 192.168.4.129/25
          vm_machine:
            # The router of each network; DNS is at its first address.
            aliases: [192.168.1.254/24, 192.168.2.254/24, 192.168.3.254/24, 192.168.4.30/27, 192.168.4.62/27, 192.168.4.254/25]

    hapx:
      hosts:
        hapx-node01: {hrun_address: 192.168.4.131/25}
        hapx-node02: {hrun_address: 192.168.4.132/25}
      vars:
        hrun_via: busybox
        vm_machine: {gateway: 192.168.4.254, nameservers: [192.168.4.129]}

  vars:
    vm:
      lab: upstream
      domain: kube.demo
      nic: enp0s3.43
      packages: [corosync, corosync-qdevice, corosync-qnetd, crmsh, curl, dnsmasq, haproxy, keepalived, nftables, pacemaker]
      networks:
        - {name: vip, nic: enp0s3.41, addresses: {busybox: 192.168.4.1/27}, unaddressed: [hapx-node01, hapx-node02]}
        - {name: tools, nic: enp0s3.42, addresses: {busybox: 192.168.4.33/27}}
        - {name: masters, nic: enp0s8, addresses: {busybox: 192.168.1.1/24}}
        - {name: workers, nic: enp0s9, addresses: {busybox: 192.168.2.1/24}}
        - {name: storage, nic: enp0s10, addresses: {busybox: 192.168.3.1/24}}
        # For internet access from virtual machines, use kind: nat, dhcp: [busybox].
        - {name: wan, nic: enp0s17, addresses: {busybox: 198.51.100.1/24}}

    busybox:
      dhcp: {from: 192.168.4.150, to: 192.168.4.253, router: 192.168.4.254}
      networks:
        - {nic: enp0s3.41}
        - {nic: enp0s3.42, dhcp: {from: 192.168.4.34, to: 192.168.4.61, router: 192.168.4.62}}
        - {nic: enp0s8, dhcp: {from: 192.168.1.20, to: 192.168.1.253, router: 192.168.1.254}}
        - {nic: enp0s9, dhcp: {from: 192.168.2.130, to: 192.168.2.253, router: 192.168.2.254}}
        - {nic: enp0s10, dhcp: {from: 192.168.3.2, to: 192.168.3.253, router: 192.168.3.254}}
      forward: true
      nat: [enp0s17]
      filter: # only replies come in from the wan
        input: [enp0s3.41, enp0s3.42, enp0s3.43, enp0s8, enp0s9, enp0s10]
        forward: [{from: enp0s3.41}, {from: enp0s3.42}, {from: enp0s3.43}, {from: enp0s8}, {from: enp0s9}, {from: enp0s10}]
      # Mock API servers. Remove them once the real ones exist.
      api_servers: {kube-mast01: 192.168.1.11, kube-mast02: 192.168.1.12, kube-mast03: 192.168.1.13}

    # The proxy's defaults already name these API servers and the DNS server.
    hapx:
      vip: 192.168.4.20/27
      nic: enp0s3.41
      vip_networks: [192.168.4.0/27]
      domain: kube.demo
      pacemaker:
        properties: {startup-fencing: "false"}
      kubeadm: {group: bastions} # the hosts that get controlPlaneEndpoint
