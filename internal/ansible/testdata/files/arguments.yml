# test: current
- name: what Ansible makes of unusual arguments
  hosts: all
  gather_facts: false
  tasks:
    - name: prepare
      shell: cd {{ dir }} && mkdir real gone && touch plain && ln -s real link && ln -s plain tofile && ln -s nowhere dangling
    - {name: a link to a directory with a slash, file: {path: "{{ dir }}/link/", state: absent}, ignore_errors: true}
    - {name: what is no directory with a slash, file: {path: "{{ dir }}/{{ item }}/", state: absent}, loop: [plain, tofile, dangling]}
    - {name: a directory with a slash, file: {path: "{{ dir }}/gone/", state: absent}}
    - {name: look, command: "ls {{ dir }}", register: there}
    - {name: what is left, debug: {var: there.stdout_lines}}

    - name: a mapping as text in a list
      ini_file: {path: "{{ dir }}/ini", section: a, option: b, value: c, section_has_values: ['{"option": "d", "value": "e"}']}
    - name: a key that is not known
      alternatives:
        name: none
        path: "{{ dir }}/plain"
        subcommands: [{name: a, link: /a, path: /b, priority: "{{ 1 }}"}]
      check_mode: true
      ignore_errors: true
      register: unknown
    - {name: it is named, assert: {that: "'priority' in unknown.msg"}}
