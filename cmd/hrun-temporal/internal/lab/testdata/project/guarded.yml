# Like slow.yml, but a file tells whether the slow step has finished.
- hosts: all
  gather_facts: false
  tasks:
    - name: configure
      copy: {dest: /srv/conf, content: new}
      notify: restart
    - name: slow
      command: {cmd: sh /run/step slow, creates: /tmp/slow.done}
    - name: last
      command: sh /run/step last
  handlers:
    - name: restart
      command: sh /run/step restart
