- hosts: all
  gather_facts: false
  become: true
  tasks:
    - shell: nohup {{ bin }}/server 600 >/dev/null 2>&1 &
    - shell: sleep 2 && shutdown -r now
      async: 1
      poll: 0
    - wait_for_connection: {delay: 15, timeout: 120}
    - shell: echo ran >>{{ dir }}/next
    - shell: "! flock -n /var/lib/hrun/lock true"
      when: tool == 'hrun'
