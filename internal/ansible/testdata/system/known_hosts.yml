# test: needs ssh-keygen
- hosts: all
  gather_facts: false
  vars:
    one: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGKg3gz5Hp0qvltnv+L3JarbYmq2LCyeo3BAa7kHXvP3
    two: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINoHL4j0S+6DqLZ4YKI9Fbb/1Rf6vQjcUsfGFJjV/o2S
  module_defaults:
    known_hosts: {path: "{{ dir }}/known_hosts"}
  tasks:
    - {name: add, known_hosts: {name: a, key: "a,b {{ one }}"}}
    - {name: added, known_hosts: {name: B, key: "a,b {{ one }} comment"}}
    - {name: port, known_hosts: {name: "[c]:2222", key: "[c]:2222 {{ one }}"}}
    - {name: replace, known_hosts: {name: a, key: "a {{ two }}"}}
    - {name: hash, known_hosts: &hash {name: d, key: "d {{ one }}", hash_host: true}}
    - {name: hashed, known_hosts: *hash}
    - {name: ssh finds it, command: "ssh-keygen -F d -f {{ dir }}/known_hosts"}
    - {name: authority, known_hosts: {name: x.example, key: "@cert-authority *.example {{ one }}"}}
    - {name: other host, known_hosts: {name: e, key: "f {{ one }}"}, ignore_errors: true}
    - {name: remove, known_hosts: {name: d, state: absent}}
    - {name: removed, known_hosts: {name: d, state: absent}}
    - {name: remove a key, known_hosts: {name: "[c]:2222", key: "[c]:2222 {{ one }}", state: absent}, register: r}
    - debug: {msg: "{{ r.size }} {{ r.state }}"}
    - {name: show, shell: "cd {{ dir }}; ls; cat known_hosts", register: r}
    - debug: {msg: "{{ r.stdout }}"}
