all:
  children:
    hypervisors:
      hosts:
        localhost:
          ansible_connection: local
    machines:
      hosts:
        busybox: {ansible_host: 127.0.0.1, ansible_port: 22022, hrun_address: 192.168.4.1/27}
      vars:
        ansible_user: debian
        hrun_ssh_ca: ssh-ca
        ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts
  vars:
    vm: {lab: hapx, provider: nspawn}
