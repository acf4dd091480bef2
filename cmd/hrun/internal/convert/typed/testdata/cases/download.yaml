defaults:
  sum: sha256:5891b5b522d5df086d0ff0b110fbd9d21bb4fc7163af34d08286a2e846f6be03
states:
  none: "true"
  same: echo hello >a.conf; chmod 600 a.conf
  other: echo old >a.conf; chown bin:bin a.conf; chmod 664 a.conf
  link: echo hello >real; chmod 600 real; ln -s real a.conf
  stale: echo old >real; ln -s real a.conf
  directory: mkdir a.conf
cases:
  checked:
    tasks: [get_url: {url: "{{ server }}/a.conf", dest: "{{ root }}/a.conf", checksum: "{{ sum }}", group: daemon}]
  unchecked:
    partly: reads variables
    tasks: [{get_url: {url: "{{ server }}/a.conf", dest: "{{ root }}/a.conf", timeout: 60}, notify: log}]
    handlers: [{name: log, shell: "echo >>{{ root }}/log"}]
  forced:
    tasks: [get_url: {url: "{{ server }}/a.conf", dest: "{{ root }}/", force: true, mode: "0604", owner: daemon}]
  listed:
    tasks:
      - copy: {dest: "{{ root }}/sums", content: "b1946ac92492d2347c6235b4d2611184  a.conf\n"}
      - get_url: {url: "{{ server }}/a.conf", dest: "{{ root }}/a.conf", checksum: "md5:file://{{ root }}/sums", mode: "0755"}
  large: # only a download can tell whether it is the same
    tasks:
      - shell: "cd {{ root }}; seq 300000 | tee source >b; chmod 600 b"
      - {get_url: {url: "file://{{ root }}/source", dest: "{{ root }}/b", force: true}, notify: first}
      - {get_url: {url: "file://{{ root }}/source", dest: "{{ root }}/b", force: true, mode: "0644"}, notify: second}
      - command: truncate -s 1 {{ root }}/source {{ root }}/b
    handlers: [{name: first, shell: "echo >>{{ root }}/first"}, {name: second, shell: "echo >>{{ root }}/second"}]
    states: [none]
  mismatch:
    tasks: [get_url: {url: "{{ server }}/a.conf", dest: "{{ root }}/a.conf", checksum: "md5:00"}]
  refused:
    tasks: [get_url: {url: "http://127.0.0.1:1/a.conf", dest: "{{ root }}/a.conf", mode: "0644"}]
  insecure:
    tasks: [get_url: {url: "{{ server }}/a.conf", dest: /a.conf, validate_certs: false}]
    stays: certificates
