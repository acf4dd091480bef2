# test: hardened
# test: current
# test: alone
# test: hosts one two
- name: eve may only become app
  hosts: one
  gather_facts: false
  remote_user: root
  tasks:
    - name: prepare
      shell: |
        useradd --create-home app && useradd --create-home eve && chmod 755 ~eve && printf 'root:root-word\neve:eve-word\n' | chpasswd
        cp -r /root/.ssh ~eve && chown -R eve ~eve
        echo 'eve ALL=(app) NOPASSWD: ALL' >/etc/sudoers.d/eve

- name: the play starts as the login
  hosts: one
  gather_facts: false
  remote_user: eve
  tasks:
    - block:
        - {name: try sudo, command: id -un, become: true}
        - {name: not reached, command: "true"}
      rescue:
        - {name: the task, debug: {var: ansible_failed_task.name}}
        - {name: use su, command: id -un, become: true, become_method: su, vars: {ansible_become_password: root-word}, register: su}
      always:
        - {name: clean up, command: id -un, register: login}
    - {name: users, debug: {msg: "{{ su.stdout }} {{ login.stdout }}"}}

- name: the play starts as root
  hosts: one
  gather_facts: false
  remote_user: eve
  become: true
  tasks:
    - {name: ignored, shell: echo ran >>/var/tmp/ran, changed_when: false, ignore_errors: true, register: ignored}
    - {name: its result, debug: {msg: "{{ ignored is failed }} {{ ignored is unreachable }} {{ ignored is changed }}"}}
    - {name: notify without a host, debug: {msg: changed}, changed_when: true, notify: ring}
    - {name: as app, command: id -un, become_user: app, register: app, notify: ring}
    - {name: as the login, command: id -un, become: false, register: login, notify: ring}
    - {name: users, debug: {msg: "{{ app.stdout }} {{ login.stdout }}"}}
    - block:
        - {name: it is not unreachable, ping: {}, ignore_unreachable: true}
      rescue:
        - {name: nothing ran in its place, stat: {path: /var/tmp/ran}, become: false, register: ran, failed_when: ran.stat.exists}
    - {name: failed_when, command: "true", failed_when: false, ignore_errors: true}
    - {name: until, command: "true", register: tried, until: tried is success, retries: 2, delay: 0, ignore_errors: true}
    - {name: attempts, debug: {msg: "{{ tried.attempts | default('none') }}"}}
    - {name: loop, command: "true", loop: [1, 2], register: looped, ignore_errors: true}
    - {name: items, debug: {msg: "{{ looped.results | default([]) | length }}"}}
    - name: with her password, sudo says that she may not
      command: "true"
      vars: {ansible_become_password: eve-word}
      register: denied
      failed_when: false
    - {name: its status, debug: {var: denied.rc}}
    - {name: another user without a password, command: "true", become_user: nobody, failed_when: false, ignore_errors: true}
    - {name: delegated, command: "true", delegate_to: two, ignore_errors: true}
    - {name: the delegate is still up, command: "true", delegate_to: two, become: false}
    - meta: reset_connection
    - {name: grant, shell: "echo 'eve ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/eve", remote_user: root}
    - {name: granted, command: "true"}
    - {name: withdraw, shell: ": >/etc/sudoers.d/eve"}
    - {name: withdrawn, command: "true", ignore_errors: true}
  handlers:
    - {name: ring, command: "true", become: false}
