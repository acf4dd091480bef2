- hosts: all
  gather_facts: false
  become: true
  tasks:
    - shell: (sleep 2; shutdown -r now) >/dev/null 2>&1 &
    - pause: {seconds: 45}
    - shell: echo ran >>{{ dir }}/next
