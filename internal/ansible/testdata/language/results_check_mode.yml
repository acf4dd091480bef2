# test: differs a command => ok because hrun reports each command that it has looked at
# test: differs in a loop => ok because hrun reports each command that it has looked at
# test: differs with conditions => ok because hrun reports each command that it has looked at
# test: differs raw => ok because hrun reports each command that it has looked at
- hosts: all
  gather_facts: false
  tasks:
    - {name: a command, command: echo x, check_mode: true, register: bare}
    - {name: with a guard, shell: echo x, args: {creates: /nosuch}, check_mode: true, register: guarded}
    - {name: in a loop, shell: "echo {{ item }}", loop: [x], check_mode: true, register: looped}
    - {name: with conditions, command: "false", check_mode: true, register: judged, failed_when: judged.rc != 0}
    - {name: raw, raw: echo x, check_mode: true, register: direct}
    - name: the results
      debug:
        msg: "{{ [item.rc, item.stdout, item.stdout_lines, item.stderr, item.stderr_lines, item.cmd, item.start, item.delta, item.msg, item is skipped, item is changed] | to_json }}."
      loop: ["{{ bare }}", "{{ guarded }}", "{{ looped.results[0] }}", "{{ judged }}"]
    - {name: raw has none of that, assert: {that: direct is skipped and direct.rc is undefined}}
