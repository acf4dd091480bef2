# directory_mode is not looked at unless it applies to a directory.
- hosts: all
  gather_facts: false
  tasks:
    - {name: a source, file: {path: "{{ dir }}/from/inner", state: directory, mode: "710"}}
    - {name: a destination, file: {path: "{{ dir }}/to", state: directory}}
    - {name: copy, copy: {src: "{{ dir }}/from/", dest: "{{ dir }}/to", remote_src: true, mode: preserve, directory_mode: preserve}}
    - {name: look, stat: {path: "{{ dir }}/to/inner"}, register: inner}
    - {name: show, debug: {msg: "{{ inner.stat.mode }}"}}
