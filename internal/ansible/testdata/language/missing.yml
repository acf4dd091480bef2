# test: hosts a b c
# test: fails
# test: needs ansible-playbook
- hosts: all
  gather_facts: false
  tasks: # what is not there is an error only when it is reached
    - {include_role: {name: nosuch}, when: false}
    - {name: a lookup that is skipped, debug: {msg: "{{ lookup('nosuch') }}"}, when: false}
    - {name: an unknown filter, debug: {msg: "{{ 1 | nosuch }}"}, ignore_errors: true}
    - {name: a missing file of variables, include_vars: nosuch.yml, ignore_errors: true}
    - {name: a missing file of tasks, include_tasks: nosuch.yml, when: inventory_hostname == 'a'}
    - {name: a missing program, command: nosuch, when: inventory_hostname == 'b'}
    - {name: the rest go on, debug: {msg: "{{ ansible_play_hosts | join }}"}}
