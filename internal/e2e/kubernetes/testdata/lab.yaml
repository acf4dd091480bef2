# Two nodes in front of three API servers, which run in the bastion's network. Port
# 6443 passes TLS through, and port 8443 terminates it.
all:
  children:
    hypervisors:
      hosts:
        localhost:
          ansible_connection: local
    bastions: {hosts: {busybox: {ansible_host: 127.0.0.1, ansible_port: 22022, hrun_address: 192.168.4.30/27}}}
    hapx:
      hosts: {node01: {hrun_address: 192.168.4.21/27}, node02: {hrun_address: 192.168.4.22/27}}
      vars: {hrun_via: busybox}
    machines:
      children: {bastions: {}, hapx: {}}
      vars:
        ansible_user: debian
        ansible_become: true
        hrun_ssh_ca: ssh-ca
        ansible_ssh_common_args: -o UserKnownHostsFile=.hrun/known_hosts
  vars:
    vm: {lab: hapx, nic: enp0s3.41}
    hapx:
      upgrade: {outage: 2m}
      proxy:
        servers: &servers
          - {name: api1, address: "192.168.4.11:6443"}
          - {name: api2, address: "192.168.4.12:6443"}
          - {name: api3, address: "192.168.4.13:6443"}
        check: &readyz {path: /readyz, tls: true, ca: ca.pem, disconnect: true}
        check_timeout: 10s
        max_connections: 1000
        files: {ca.pem: {file: ca.pem}}
        certificates: {api: {chain: {file: proxy.pem}}}
        frontends:
          - {name: terminated, bind: ["*:8443"], certificates: [api], backend: encrypted}
        backends:
          - {name: encrypted, servers: *servers, ca: ca.pem, check: *readyz}
