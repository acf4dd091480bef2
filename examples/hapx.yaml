# A local lab: a bastion, and two HAProxy nodes that share a VIP.
#
# It needs root. If sudo asks for a password, add -K to the commands with vm.
#
#   hrun apply vm busybox hapx -i examples/hapx.yaml         # create everything
#   hrun apply hapx -i examples/hapx.yaml --check --diff     # show drift
#   hrun apply hapx/verify -i examples/hapx.yaml             # check health
#   hrun apply hapx/failover -i examples/hapx.yaml           # measure a failover
#   hrun exec hapx -i examples/hapx.yaml -- crm_mon -1       # show the status
#   hrun ssh hapx-node01 -i examples/hapx.yaml               # log in
#   hrun apply busybox/down vm/down -i examples/hapx.yaml    # remove everything
#
# The machines are containers. For virtual machines, add -e vm.provider=qemu. For
# existing machines, start from the example "three" or "arbiter" instead.
# See https://github.com/hrun-dev/hrun/blob/main/docs/start/lab.md
all:
  children:
    # The host that runs the machines. Containers and QEMU need root.
    hypervisors:
      hosts:
        localhost:
          ansible_connection: local
          ansible_become: true

    # The machines that the vm recipe creates.
    machines:
      children:
        bastions:
        hapx:
      vars:
        ansible_user: debian
        ansible_become: true # run as root, through passwordless sudo
        # The machines trust only this SSH CA. The first run creates its key in
        # .hrun/secrets next to this file. "hrun certificate" signs your own key.
        hrun_ssh_ca: ssh-ca
        # The path is relative to this file. Host keys are recorded there before
        # the first login.
        ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts

    # The only way into the lab. Change the port if it is in use.
    bastions:
      hosts:
        busybox:
          ansible_host: 127.0.0.1
          ansible_port: 22022
          hrun_address: 192.168.4.30/27

    # The cluster nodes. The bastion resolves their names, and they reach each
    # other at hrun_address.
    hapx:
      hosts:
        hapx-node01:
          hrun_address: 192.168.4.21/27
        hapx-node02:
          hrun_address: 192.168.4.22/27
      vars:
        hrun_via: busybox

  vars:
    # Parameters of the vm recipe; see "hrun recipes vm".
    vm:
      lab: hapx # each lab needs its own name and bastion port
      domain: kube.demo
      nic: enp0s3.41 # the machines' interface: VLAN 41 of enp0s3
      machine: {cpus: 1, memory: 1024} # MiB; override per host with vm_machine
      # Packages that the machines can install: the defaults, plus nftables.
      packages: [corosync, corosync-qdevice, corosync-qnetd, crmsh, curl, dnsmasq, haproxy, keepalived, nftables, pacemaker]

    # Parameters of the busybox recipe; see "hrun recipes busybox".
    busybox:
      # Mock Kubernetes API servers, which run on the bastion.
      api_servers:
        kube-mast01: 192.168.4.11
        kube-mast02: 192.168.4.12
        kube-mast03: 192.168.4.13

    # Parameters of the hapx recipe; see "hrun recipes hapx".
    hapx:
      cluster: haproxy-cluster
      vip: 192.168.4.20/27 # the address that clients use
      nic: enp0s3.41
      # Uncomment to prevent split-brain:
      # arbiter: busybox
      # firewall: {enabled: true} # only the nodes' own network can connect
      proxy:
        check: {path: /readyz, tls: true, disconnect: true} # use only API servers that are ready
        servers:
          - {name: kube-mast01, address: "kube-mast01:6443"}
          - {name: kube-mast02, address: "kube-mast02:6443"}
          - {name: kube-mast03, address: "kube-mast03:6443"}
        # The bastion resolves the backends' names. It knows the hosts in this file,
        # its mock API servers, and busybox.names.
        nameservers:
          - {name: dns-01, address: "192.168.4.30:53"}
        stats: {user: admin, password: admin} # change this default password
      # Uncomment if you list backends that do not exist yet:
      # verify: {backends: none}
      failover: {path: /healthz} # what the client requests during hapx/failover
