- hosts: nobody
- hosts: a
  gather_subset: ["!all", "!min"]
- name: In batches
  hosts: web
  gather_facts: false
  serial: 1
  tasks:
    - name: Greet
      debug: {msg: hello}
