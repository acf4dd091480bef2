# test: local
# test: container
# test: twice
- hosts: all
  become: true
  become_user: daemon
  tasks:
    - name: facts are those of the play's user
      debug: {msg: "{{ ansible_facts.user_id }} on {{ ansible_facts.service_mgr }} at {{ ansible_facts.default_ipv4.address }}"}
    - {name: the play's user, command: id -un, register: play}
    - {name: the task's user, command: id -un, register: task, become_user: "{{ 'no' + 'body' }}"}
    - {name: no other user, command: id -un, register: nobody_else, become: false}
    - become_user: bin
      block:
        - {name: the block's user, command: id -un, register: block}
    - name: a variable beats the keyword
      command: id -un
      register: variable
      become_user: bin
      vars: {ansible_become_user: sys}
    - name: a user for each item
      command: id -un
      register: items
      become_user: "{{ item }}"
      loop: [bin, root]
    - name: the environment reaches the user
      shell: echo "$COLOR $HOME"
      environment: {COLOR: red}
      register: environment_of
    - name: who ran
      debug:
        msg: "{{ ([play, task, nobody_else, block, variable] + items.results + [environment_of]) | map(attribute='stdout') | join(' ') }}"
