# test: stops process orphan
# test: stops process slow
# test: stops a module's directory
- hosts: all
  gather_facts: false
  become: true
  tasks:
    - spawn: {line: "nohup {{ bin }}/server 600 >/dev/null 2>&1 &"}
    - spawn: {line: "(until [ -e {{ dir }}/ready ]; do sleep 0.1; done; {{ bin }}/late 600 &) >/dev/null 2>&1 &"}
    - spawn: {line: "({{ bin }}/orphan 600 &); touch {{ dir }}/ready; {{ bin }}/slow 600"}
      timeout: 12
      ignore_errors: true
    - spawn: {line: "echo ran >{{ dir }}/next"}
