# Each job takes longer than its limit, but less than Ansible allows.
- hosts: all
  gather_facts: false
  become: true
  tasks:
    - shell: sleep 2 && echo done >{{ dir }}/unpolled
      async: 1
      poll: 0
    - spawn: {line: "sleep 2 && echo done >{{ dir }}/unpolled-module"}
      async: 1
      poll: 0
    - shell: sleep 2 && echo done >{{ dir }}/polled
      async: 1
      poll: 5
    - spawn: {line: "sleep 2 && echo done >{{ dir }}/polled-module"}
      async: 1
      poll: 5
    - pause: {seconds: 5}
