- hosts: all
  gather_facts: false
  vars: {word: evaluated}
  tasks:
    - block:
        - {name: in a loop, file: {path: "/nosuch/{{ item }}", state: file}, loop: [x]}
      rescue:
        - {name: its arguments, debug: {msg: "{{ ansible_failed_task.args.state }} {{ 'path' in ansible_failed_task.args.keys() }}"}}
    - block:
        - {name: alone, fail: {msg: "{{ word }}"}}
      rescue:
        - {name: its message, debug: {var: ansible_failed_task.args.msg}}
