- name: Too many failures
  hosts: web
  gather_facts: false
  max_fail_percentage: 10
  tasks:
    - fail:
      when: size == 2
    - debug:
- hosts: web
  gather_facts: false
