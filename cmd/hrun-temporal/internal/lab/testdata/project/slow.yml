- hosts: all
  gather_facts: false
  tasks:
    - name: configure
      copy: {dest: /srv/conf, content: new}
      notify: restart
    - name: slow
      command: sh /run/step slow
    - name: last
      command: sh /run/step last
  handlers:
    - name: restart
      command: sh /run/step restart
