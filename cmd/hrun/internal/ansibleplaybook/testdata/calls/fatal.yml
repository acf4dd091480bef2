- name: Fatal
  hosts: web
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - fail:
      when: size == 2
    - debug:
