# Like slow.yml, but the slow step is part of a change that has a probe.
- hosts: all
  gather_facts: false
  tasks:
    - name: configure
      copy: {dest: /srv/conf, content: new}
      notify: restart
    - name: slow
      copy: {dest: /srv/checked, content: new, validate: sh /run/step slow %s}
    - name: last
      command: sh /run/step last
  handlers:
    - name: restart
      command: sh /run/step restart
