- hosts: all
  gather_facts: false
  become: true
  tasks:
    - shell: echo 'ChannelTimeout session:*=15s' >/etc/ssh/sshd_config.d/idle.conf && systemctl reload ssh
    - pause: {seconds: 2}
    - meta: reset_connection
    - shell: echo before >>{{ dir }}/log
    - command: sleep 22
      delegate_to: localhost
      become: false
    - shell: echo after >>{{ dir }}/log; rm /etc/ssh/sshd_config.d/idle.conf; systemctl reload ssh
    - meta: reset_connection
