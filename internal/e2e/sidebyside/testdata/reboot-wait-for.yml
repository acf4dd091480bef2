- hosts: all
  gather_facts: false
  become: true
  tasks:
    - shell: sleep 2 && shutdown -r now
      async: 1
      poll: 0
    - wait_for: {host: 127.0.0.1, port: "{{ ansible_port }}", search_regex: OpenSSH, delay: 20, timeout: 120}
      delegate_to: localhost
      become: false
    - wait_for: {timeout: 10}
      delegate_to: localhost
      become: false
    - spawn: {line: "echo ran >>{{ dir }}/next"}
      become_user: nobody
