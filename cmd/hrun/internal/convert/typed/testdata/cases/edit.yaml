defaults:
  key: a
  wanted: absent
states:
  none: "true"
  empty: ": >f"
  several: printf '[s]\na=1\nb=1\n#a=2\na=3\n[t]\nb=2' >f; chown bin:bin f; chmod 4750 f
  done: printf '[s]\na=9\n# BEGIN ANSIBLE MANAGED BLOCK\nx\n# END ANSIBLE MANAGED BLOCK\n' >f; chmod 600 f
  crlf: printf '\357\273\277a=1\r\nb=1\r\n' >f
  link: echo a=1 >real; ln -s real f
cases:
  line:
    tasks: [lineinfile: {path: "{{ root }}/f", regexp: "^#?{{ key }}(?==)", line: a=9, mode: "0640", backup: true}]
  created:
    tasks:
      - lineinfile: {path: "{{ root }}/f", line: c=1, insertafter: ^b=, create: true, owner: daemon}
      - lineinfile: {path: "{{ root }}/d/e/f", line: c=1, create: true, owner: daemon}
    fails: [link]
  owner:
    tasks: [replace: {path: "{{ root }}/f", regexp: nothing, owner: root, group: "2", mode: "0600"}]
  first:
    tasks:
      - lineinfile: {path: "{{ root }}/f", search_string: a=, line: a=9, firstmatch: true, insertbefore: BOF}
      - lineinfile: {path: "{{ root }}/f", line: z, insertbefore: ^b, validate: grep z %s}
  backrefs:
    tasks: [lineinfile: {path: "{{ root }}/f", regexp: '^a=(\d+)', line: 'a=\g<1>0', backrefs: true, create: true}]
  absent:
    tasks:
      - lineinfile: {path: "{{ root }}/f", regexp: ^a=, line: a=9, state: "{{ wanted }}", mode: "0644"}
      - lineinfile: {path: "{{ root }}/d/f", line: b=1, state: absent}
  block:
    tasks: [blockinfile: {path: "{{ root }}/f", block: x, insertbefore: ^b, create: true}]
  marker:
    tasks: [blockinfile: {path: "{{ root }}/f", block: "x\ny\n", marker: "// {mark} {{ key }}", insertafter: ^a, group: daemon}]
  noblock:
    tasks: [blockinfile: {path: "{{ root }}/f", state: absent}]
  replace:
    tasks: [replace: {path: "{{ root }}/f", regexp: '^(\w)=(\d)$', replace: '\1=\2\2', after: '\[s\]'}]
  ini:
    tasks: [ini_file: {path: "{{ root }}/f", section: s, option: a, value: 9, no_extra_spaces: true, mode: "0600"}]
    fails: [link]
  nosection:
    tasks: [ini_file: {path: "{{ root }}/f", section: s, state: absent}]
    fails: [link]
  everyline:
    tasks: [lineinfile: {path: /f, regexp: "", line: a}]
    stays: regexp is empty
