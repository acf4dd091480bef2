# test: current
# test: container
# test: local
# test: soak
# test: check
- hosts: all
  gather_facts: false
  module_defaults:
    lineinfile: &attributes {mode: "0600", owner: daemon, group: "2"}
    blockinfile: *attributes
    replace: *attributes
    community.general.ini_file: *attributes
  tasks:
    - name: prepare
      shell: cd {{ dir }} && umask 022 && for n in 1 2 3 4 5 6 7 8; do printf '[s]\na = 1\n' >file$n; ln -s file$n link$n; done; ln -s file9 link9
    - {name: a line that is there, lineinfile: {path: "{{ dir }}/link1", line: a = 1}}
    - {name: the same again, lineinfile: {path: "{{ dir }}/link1", line: a = 1}}
    - {name: a new line, lineinfile: {path: "{{ dir }}/link2", line: b = 2}}
    - {name: a block, blockinfile: {path: "{{ dir }}/link3", block: b = 2}}
    - {name: a replacement, replace: {path: "{{ dir }}/link4", regexp: "1", replace: "2"}}
    - {name: an option that is there, community.general.ini_file: {path: "{{ dir }}/link5", section: s, option: a, value: "1"}}
    - {name: a new option, community.general.ini_file: {path: "{{ dir }}/link6", section: s, option: b, value: "2"}}
    - {name: follow to an option, community.general.ini_file: {path: "{{ dir }}/link7", section: s, option: a, value: "1", follow: true}}
    - {name: follow to a new option, community.general.ini_file: {path: "{{ dir }}/link8", section: s, option: b, value: "2", follow: true}}
    - {name: a dangling link, lineinfile: {path: "{{ dir }}/link9", line: a = 1, create: true}}
    - {name: list, shell: "cd {{ dir }} && stat -c '%n %A %u:%g %s' *", register: listed, changed_when: false}
    - {name: what is there, debug: {msg: "{{ listed.stdout }}"}}
