# The host ends the login before each kind of step.
- hosts: all
  gather_facts: false
  become: true
  tasks:
    - &drop
      shell: logins=$(pgrep -u debian -x sshd); (sleep 2; kill $logins) >/dev/null 2>&1 &
    - &idle
      command: sleep 5
      delegate_to: localhost
      become: false
    - shell: echo command >>{{ dir }}/log; chmod 666 {{ dir }}/log
    - *drop
    - *idle
    - spawn: {line: "echo module >>{{ dir }}/log"}
    - *drop
    - *idle
    - shell: echo user >>{{ dir }}/log
      become_user: nobody
