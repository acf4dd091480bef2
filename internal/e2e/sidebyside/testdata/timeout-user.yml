# test: stops process slow
# test: stops a module's directory
- hosts: all
  gather_facts: false
  become: true
  tasks:
    - shell: nohup {{ bin }}/server 600 >/dev/null 2>&1 &
      become_user: nobody
    - shell: "{{ bin }}/worker 600 >/dev/null 2>&1 &"
      become: false
    - spawn: {line: "touch {{ dir }}/ready; {{ bin }}/slow 600"}
      become_user: nobody
      timeout: 12
      ignore_errors: true
    - shell: echo ran >{{ dir }}/next
