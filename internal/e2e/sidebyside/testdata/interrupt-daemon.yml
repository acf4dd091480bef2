# test: interrupt
# test: stops process slow
# test: stops a module's directory
- hosts: all
  gather_facts: false
  become: true
  tasks:
    - shell: nohup {{ bin }}/server 600 >/dev/null 2>&1 &
    - command: "{{ bin }}/job 600"
      async: 600
      poll: 0
    - shell: touch {{ dir }}/ready; {{ bin }}/slow 600
    - shell: echo ran >{{ dir }}/next
