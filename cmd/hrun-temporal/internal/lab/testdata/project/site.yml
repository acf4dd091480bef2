- hosts: all
  gather_facts: false
  tasks:
    - name: read the ID
      command: cat /run/id
      register: id
      changed_when: false
      check_mode: false
    - name: list the members
      copy:
        dest: /srv/members
        content: "{% for h in ansible_play_hosts %}{{ hostvars[h].id.stdout }} {% endfor %}"
      notify: restart
  handlers:
    - name: restart
      command: sh /run/step restart
