# A highly available proxy on three machines: a bastion, and behind it two
# nodes that share one address. It is the inventory of "mage cluster:up", and of
# hrun itself:
#
#   hrun apply recipes/vm recipes/busybox recipes/hapx -i examples/hapx.yaml     from nothing to the cluster
#   hrun apply recipes/hapx -i examples/hapx.yaml --check --diff                 what would change?
#   hrun apply recipes/hapx/verify -i examples/hapx.yaml                         is the cluster well? changes nothing
#   hrun apply recipes/hapx/failover -i examples/hapx.yaml                       does it move when it must, and how fast?
#   hrun exec hapx -i examples/hapx.yaml -- crm_mon -1                           look
#   hrun apply recipes/busybox/down recipes/vm/down -i examples/hapx.yaml        remove all of it
#
# The machines are containers, or, with -e vm.provider=qemu, virtual machines;
# see virtualbox.yaml for those of VirtualBox. To use machines of your own, set
# provider: existing under vm: below, drop the group hypervisors, point
# ansible_host at them, and name your key: that of hrun_ssh_ca, if they trust it,
# or ansible_ssh_private_key_file.
#
# The format is Ansible's.
all:
  children:
    # Where the machines are made: here. That needs root, but for VirtualBox.
    hypervisors:
      hosts:
        localhost:
          ansible_connection: local
          ansible_become: true

    # All machines that the recipe vm makes, and how each is logged in to.
    machines:
      children:
        bastions:
        hapx:
      vars:
        ansible_user: debian
        ansible_become: true # root by sudo, which asks for no password there
        # The secret that signs a certificate for each login of hrun: the only
        # key that the machines trust. It is made by the first run and kept in
        # .hrun/secrets beside this file, out of git. "hrun certificate" makes a
        # certificate for a key of yours, for ssh.
        hrun_ssh_ca: ssh-ca
        # Relative paths begin at the directory of this file. The machines' keys
        # are put there before the first login; another one is refused.
        ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts

    # The only machine that can be reached: its sshd answers at this port of
    # this machine. Change the port if it is taken.
    bastions:
      hosts:
        busybox:
          ansible_host: 127.0.0.1
          ansible_port: 22022
          hrun_address: 192.168.4.30/27

    # The nodes. Their names mean something only behind the bastion, so it is
    # the bastion that looks them up. hrun_address is the address that a node's
    # peers reach it at, with the length of the network's prefix.
    hapx:
      hosts:
        hapx-node01:
          hrun_address: 192.168.4.21/27
        hapx-node02:
          hrun_address: 192.168.4.22/27
      vars:
        hrun_via: busybox

  vars:
    # The parameters of the recipe vm. "hrun recipes vm" lists all of them.
    vm:
      lab: hapx # a second lab needs another name, and another port above
      domain: kube.demo
      nic: enp0s3.41 # what the machines call their interface: VLAN 41 of enp0s3
      machine: {cpus: 1, memory: 1024} # MiB; what all are like, vm_machine of a host says more of one
      # What the machines can install: the default, and nftables for the firewall.
      packages: [corosync, corosync-qdevice, corosync-qnetd, crmsh, curl, dnsmasq, haproxy, keepalived, nftables, pacemaker]

    # The parameters of the recipe hapx. What is not named has its default,
    # which is that of the classic setup; "hrun recipes hapx" lists all of them.
    hapx:
      cluster: haproxy-cluster
      vip: 192.168.4.20/27 # clients use this address, on whichever node has it
      nic: enp0s3.41
      # Without an arbiter both nodes hold the address while the link between
      # them is cut, as in the classic setup. With one they cannot:
      # arbiter: busybox
      # firewall: {enabled: true} # only the nodes' own network can connect
      proxy:
        servers:
          - {name: kube-mast01, address: "kube-mast01:6443"}
          - {name: kube-mast02, address: "kube-mast02:6443"}
          - {name: kube-mast03, address: "kube-mast03:6443"}
        # Who is asked for the names of the servers, all the time: the bastion,
        # which knows the hosts of this file and busybox: {names: {...}}.
        nameservers:
          - {name: dns-01, address: "192.168.4.30:53"}
        stats: {user: admin, password: admin} # the well-known default: change it
      # "hrun apply hapx/verify" tells whether the cluster is well. The servers
      # of this example do not exist, so none of them need be up for that; drop
      # the line once there are any.
      verify: {backends: none}
