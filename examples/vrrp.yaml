# haproxy in front of a Kubernetes control plane, on two nodes that share one
# address by VRRP; and a bastion, the only machine that can be reached.
#
#   hrun apply recipes/vm -i examples/vrrp.yaml                make the machines
#   hrun apply recipes/vrrp -i examples/vrrp.yaml              set them up
#   hrun apply recipes/vrrp -i examples/vrrp.yaml --check --diff   what would change?
#   hrun apply recipes/vrrp/verify -i examples/vrrp.yaml       is all well? changes nothing
#   hrun apply recipes/vrrp/failover -i examples/vrrp.yaml     does it move when it must, and how fast?
#   hrun exec vrrp -i examples/vrrp.yaml -- /usr/local/sbin/vrrp-health
#   hrun apply recipes/vm/down -i examples/vrrp.yaml           remove the machines
#
# The format is Ansible's. To use machines of your own, drop the group
# hypervisors, point ansible_host at them, name your key instead of
# hrun_ssh_ca, and leave out the recipe vm.
all:
  children:
    # Where the machines are made: here, as containers. That needs root.
    hypervisors:
      hosts:
        localhost:
          ansible_connection: local
          ansible_become: true

    machines:
      children:
        bastions:
        vrrp:
      vars:
        ansible_user: debian
        ansible_become: true # root by sudo, which asks for no password there
        hrun_ssh_ca: ssh-ca # signs a certificate for each login; the secret is kept in .hrun/secrets
        ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts

    bastions:
      hosts:
        busybox:
          ansible_host: 127.0.0.1
          ansible_port: 22023 # of this machine; change it if it is taken
          hrun_address: 192.168.1.30/24

    # The nodes. The first is the MASTER with priority 101, the next a BACKUP
    # with 100, unless they say otherwise: vrrp_priority and vrrp_state. Where
    # a node calls its interface differently, it has a vrrp_interface.
    vrrp:
      hosts:
        lb1:
          hrun_address: 192.168.1.9/24
        lb2:
          hrun_address: 192.168.1.10/24
      vars:
        hrun_via: busybox

  vars:
    # The parameters of the recipe vm. "hrun recipes vm" lists all of them.
    vm:
      lab: vrrp # a second lab needs another name, and another port above
      domain: k8s.local
      nic: eno1 # what the machines call their interface
      packages: [curl, haproxy, keepalived, nftables, procps]

    # The parameters of the recipe vrrp. What is not named has its default, which
    # is that of the classic setup; "hrun recipes vrrp" lists all of them. The
    # password of VRRP is made by the first run, and kept in .hrun/secrets.
    vrrp:
      vip: 192.168.1.100/24 # clients use this address, on whichever node has it
      nic: eno1
      port: 6443 # another one where the nodes are the control plane themselves
      domain: k8s.local
      trust_ca: true # sshd follows hrun_ssh_ca, sshca_revoked and sshca_groups
      # firewall: {enabled: true} # only the nodes' own network can connect
      proxy:
        servers:
          - {name: pc1, address: "192.168.1.1:6443"}
          - {name: pc3, address: "192.168.1.3:6443"}
          - {name: pc5, address: "192.168.1.5:6443"}
      # "hrun apply vrrp/verify" tells whether all is well. The servers of this
      # example do not exist, so none of them need be up for that; drop the line
      # once there are any.
      verify: {backends: none}
