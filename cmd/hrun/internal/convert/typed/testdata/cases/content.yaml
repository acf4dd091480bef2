defaults:
  greeting: hello
  who: daemon
  permissions: "0604"
  overwrite: false
  target: /etc/app
  tools: /usr/bin
  items: [{name: a.conf, owner: daemon, mode: "0600"}, {name: b.conf}]
files:
  templates/a.conf.j2: "{{ greeting }}\n"
  templates/plain.conf: "{{ greeting }}\n"
  files/a.conf: "hello\n"
  files/b.conf: "other\n"
states:
  none: "true"
  same: echo hello >a.conf; chmod 600 a.conf
  other: echo old >a.conf; chown bin:bin a.conf; chmod 664 a.conf
  setid: echo old >a.conf; chown bin:bin a.conf; chmod 6755 a.conf
  samesetid: echo hello >a.conf; chmod 6745 a.conf
  link: echo hello >real; chmod 600 real; ln -s real a.conf
  dangling: ln -s gone a.conf
  directory: mkdir a.conf
  setgid: chgrp bin .; chmod 2755 .; mkdir -m 700 d
cases:
  bare:
    tasks: [template: {src: a.conf.j2, dest: "{{ root }}/a.conf"}]
    fails: [directory]
  attributes:
    tasks: [template: {src: a.conf.j2, dest: "{{ root }}/a.conf", mode: 04750, owner: "{{ who }}", group: 12}]
    fails: [directory]
  owner:
    tasks: [copy: {content: "hello\n", dest: "{{ root }}/a.conf", owner: daemon}]
  group:
    tasks: [copy: {src: a.conf, dest: "{{ root }}/a.conf", group: daemon}]
    fails: [directory]
  nobody:
    tasks: [copy: {content: "hello\n", dest: "{{ root }}/a.conf", owner: missing}]
    states: [none, same]
  symbolic:
    tasks: [copy: {content: "hello\n", dest: "{{ root }}/a.conf", mode: "u=rw,g=r,o="}]
    states: [none, setid]
  asserted:
    partly: symbolic mode
    tasks:
      - assert: {that: permissions is string}
      - copy: {content: a, dest: "{{ root }}/a.conf", mode: "{{ permissions }}"}
      - copy: {content: a, dest: "{{ root }}/b.conf", mode: "0000"}
    states: [none]
  omitted:
    tasks:
      - copy: {content: "hello\n", dest: "{{ root }}/{{ item.name }}", owner: "{{ item.owner | default(omit) }}"}
        loop: "{{ items }}"
    states: [none, other]
  once:
    tasks: [copy: {content: "hello\n", dest: "{{ root }}/a.conf", force: "{{ overwrite }}", mode: "0644"}]
  backup:
    tasks: [copy: {content: "hello\n", dest: "{{ root }}/a.conf", backup: true, mode: "0600", owner: daemon}]
    fails: [link, dangling]
  validated:
    tasks:
      - copy: {content: "hello\n", dest: "{{ root }}/a.conf", validate: "grep -e 'he.lo' %s"}
      - copy: {content: "hello\n", dest: "{{ root }}/b.conf", validate: "{{ tools }}/grep hello %s -q"}
      - copy: {content: "hello\n", dest: "{{ root }}/c.conf", validate: "dd if=%s of=/dev/null"}
    states: [none, other]
  rejected:
    tasks: [copy: {content: "hello\n", dest: "{{ root }}/a.conf", validate: "grep absent %s -q"}]
    states: [none, same, other]
  slash:
    tasks: [copy: {src: a.conf, dest: "{{ root }}/d/e/", mode: "0600"}]
    stays: it may create a directory too
  orphan:
    tasks: [copy: {src: a.conf, dest: "{{ root }}/d/a.conf"}]
    states: [none, setgid]
  listed:
    tasks:
      - {copy: {src: "{{ item }}", dest: "{{ root }}/{{ item }}"}, loop: [a.conf, b.conf]}
      - {copy: {src: "{{ item.from }}.conf", dest: "{{ root }}/{{ item.from }}.conf", mode: "{{ item.mode }}"}, with_items: [{from: b, mode: "0600"}]}
    states: [none, other]
  unlisted:
    tasks: [{copy: {src: "{{ item.name }}", dest: "{{ root }}/{{ item.name }}"}, loop: "{{ items }}"}]
    stays: not a small, plain file
  unnamed:
    tasks: [copy: {src: a.conf, dest: "{{ target }}"}]
    stays: dest may be a directory
  into:
    tasks: [template: {src: plain.conf, dest: "{{ root }}/conf.d"}]
    stays: dest may be a directory
  home:
    tasks: [copy: {content: a, dest: ~/a.conf}]
    stays: the host expands dest
  relative:
    tasks: [copy: {content: a, dest: /a.conf, mode: go-w}]
    stays: depends on the old mode
  decimal:
    tasks: [copy: {content: a, dest: /a.conf, mode: 644}]
    stays: mode
  follow:
    tasks: [copy: {content: a, dest: /a.conf, follow: true}]
    stays: replaces a link
