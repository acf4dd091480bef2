# test: hosts a b c d
- hosts: all
  gather_facts: false
  order: reverse_sorted
  serial: 3
  tasks:
    - name: only the batch has the play's order
      debug: &lists {msg: "{{ ansible_play_hosts_all | join }}, {{ ansible_play_hosts | join }}, {{ ansible_play_batch | join }}"}
    - {meta: end_host, when: inventory_hostname == 'c'}
    - {name: c has left for this batch, debug: *lists}
    - {meta: end_host, when: ansible_play_batch | length == 2}
    - {name: each host sees who has left before it, debug: *lists}
- hosts: all
  gather_facts: false
  tasks:
    - {name: fails on a, fail: , when: inventory_hostname == 'a'}
    - meta: clear_host_errors
    - {name: a is not back yet, debug: *lists}
- hosts: a,b
  gather_facts: false
  tasks:
    - {name: add a host that does not match, add_host: {name: x, ansible_connection: local}}
    - {name: it is listed all the same, debug: *lists}
    - meta: refresh_inventory
    - {name: until the inventory is read again, debug: *lists}
- hosts: a,b,late
  gather_facts: false
  serial: 1
  tasks:
    - {name: a later batch matches again, debug: *lists}
    - {name: add a host that matches, add_host: {name: y, groups: late, ansible_connection: local}, when: inventory_hostname == 'a'}
