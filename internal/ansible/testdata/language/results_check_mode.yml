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
    - {name: no waiting, wait_for: {path: /nosuch, timeout: 1}, check_mode: true, register: waited}
    - {name: no connecting, wait_for_connection: , check_mode: true, register: connected}
    - {name: no fetching, fetch: {src: /nosuch, dest: "{{ dir }}/"}, check_mode: true, register: fetched}
    - {name: all three are skipped, assert: {that: [waited is skipped, connected is skipped, fetched is skipped]}}
    - {name: a file, copy: {content: x, dest: "{{ dir }}/file", mode: "0640"}}
    - {name: another mode, file: {path: "{{ dir }}/file", mode: "0600"}, check_mode: true, register: private}
    - {name: a removal, file: {path: "{{ dir }}/file", state: absent}, check_mode: true, register: removed}
    - {name: both describe it as it is, debug: {msg: "{{ private.mode }} {{ private.state }}, {{ removed.size }} {{ removed.state }}"}}
