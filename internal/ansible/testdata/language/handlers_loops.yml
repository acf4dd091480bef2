# test: twice
- hosts: all
  gather_facts: false
  tasks:
    - {name: one file is in sync, copy: {content: x, dest: "{{ dir }}/a"}}
    - name: a change notifies for each item that runs
      copy: {content: x, dest: "{{ dir }}/{{ item }}"}
      loop: [a, b, c]
      when: item != 'c'
      notify: "restart {{ item }}"
    - meta: flush_handlers
    - name: the first item changes
      debug: {msg: "{{ item }}"}
      changed_when: item == 'b'
      loop: [b, c]
      notify: "restart {{ item }}"
    - meta: flush_handlers
    - name: a failure notifies none, even if it is ignored
      command: test {{ item }} = a
      loop: [a, b]
      ignore_errors: true
      notify: "restart {{ item }}"
    - block:
        - {name: or rescued, command: "test {{ item }} = b", loop: [a, b], notify: restart c}
      rescue:
        - {name: rescue, debug: {msg: rescued}}
    - meta: flush_handlers
    - {name: an earlier notification, command: "true", notify: restart b}
    - {name: stays, command: "test {{ item }} = a", loop: [a, b], ignore_errors: true, notify: restart b}
  handlers:
    - {name: restart a, command: "true"}
    - {name: restart b, command: "true"}
    - {name: restart c, command: "true"}
