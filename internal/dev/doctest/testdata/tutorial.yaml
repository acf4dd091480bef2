# The reader's own machines in start/tutorial.md. labtest replaces the lab's name and port.
all:
  children:
    hypervisors:
      hosts:
        localhost:
          ansible_connection: local
    machines:
      hosts:
        web1: {hrun_address: 192.0.2.11/24, ansible_host: 127.0.0.1, ansible_port: 22022}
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
      packages: [nginx-light]
