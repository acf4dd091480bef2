# A command that has lost its connection is not repeated, and spares the daemon.
- hosts: all
  gather_facts: false
  become: true
  tasks:
    - shell: nohup {{ bin }}/server 600 >/dev/null 2>&1 &
    - shell: echo ran >>{{ dir }}/log; kill $(pgrep -u debian -x sshd); sleep 1
    - shell: echo ran >{{ dir }}/next
