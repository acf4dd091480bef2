defaults:
  who: daemon
  slashed: "{{ root }}/p/"
  private: ~/.cache
states:
  none: "true"
  file: echo a >p; chmod 4755 p; echo t >target
  directory: mkdir -p p/q; chown bin:bin p; chmod 2770 p; echo t >target
  link: mkdir target; ln -s target p
  dangling: ln -s gone p; echo t >target
  setgid: chgrp bin .; chmod 2755 .; echo t >target
cases:
  directory:
    tasks: [file: {path: "{{ root }}/p/", state: directory}]
    fails: [dangling]
  parents:
    tasks: [file: {path: "{{ root }}/p/q/r", state: directory, mode: "0751", owner: "{{ who }}", group: daemon}]
  bareparents:
    tasks: [file: {path: "{{ root }}/p/q/r", state: directory, owner: daemon}]
  python:
    tasks: [file: {path: "{{ root }}/p", state: directory, mode: "0o751"}]
    states: [none, directory]
  symbolic:
    tasks: [file: {path: "{{ root }}/p", state: directory, mode: "u=rwX,go=rX"}]
    states: [directory, setgid]
  absent:
    tasks: [file: {path: "{{ root }}/p", state: absent}]
  absentbelow:
    tasks: [file: {path: "{{ root }}/p/q", state: absent}]
  link:
    tasks: [file: {dest: "{{ root }}/p", src: target, state: link}]
  forced:
    tasks: [file: {dest: "{{ root }}/p", src: "{{ root }}/target", state: link, force: true}]
  ownedlink:
    tasks: [file: {dest: "{{ root }}/p", src: "{{ root }}/target", state: link, owner: daemon, mode: "0750"}]
    states: [none, link, dangling, setgid]
  mode:
    tasks: [file: {path: "{{ root }}/p", mode: "0750"}]
    fails: [dangling]
  relative:
    tasks: [file: {path: "{{ root }}/p", mode: "go-r,+x"}]
    fails: [dangling]
  regular:
    tasks: [file: {path: "{{ root }}/p", state: file, mode: "0640"}]
  unfollowed:
    tasks: [file: {path: "{{ root }}/p", group: daemon, follow: false}]
    fails: [link, dangling]
  owner:
    tasks: [file: {path: "{{ root }}/p", group: daemon}]
    fails: [dangling]
  touch:
    tasks: [file: {path: "{{ root }}/p", state: touch, mode: "0600", modification_time: preserve, access_time: preserve}]
    fails: [directory, link, dangling]
  touched:
    tasks: [file: {path: "{{ root }}/p", state: touch, mode: "0600"}]
    fails: [link, dangling]
  baretouch:
    tasks: [file: {path: "{{ root }}/p", state: touch}]
    states: [none, file, link]
  unclean:
    tasks:
      - {file: {path: "{{ item }}", state: directory}, loop: ["{{ slashed }}", "{{ root }}/q"]}
      - copy: {content: a, dest: "{{ slashed }}/a"}
    states: [none]
  home:
    tasks: [file: {path: "{{ private }}/a", state: absent}]
    stays: path can be ~/.cache/a
  asuser:
    tasks:
      - file: {path: "{{ root }}/p", state: directory, owner: daemon, mode: "0755"}
      - {copy: {content: a, dest: "{{ root }}/p/a"}, become: true, become_user: daemon}
    states: [none]
  closed:
    tasks: [{file: {path: "{{ root }}/p", mode: "{{ item.mode | default(omit) }}"}, loop: [{mode: "0700"}, {}]}]
    states: [file, directory]
  recurse:
    tasks:
      - shell: "cd {{ root }}; mkdir -p p/r; echo a >p/r/a; ln -s a p/r/b"
      - file: {path: "{{ root }}/p", state: directory, owner: "{{ who }}", mode: "u=rwX,g=rX,o=", recurse: true}
      - file: {path: "{{ root }}/q/r", state: directory, group: bin, mode: "0750", recurse: true}
    states: [none, link]
  outward: # once the link is the user's, it could lead root anywhere
    tasks:
      - shell: "cd {{ root }}; mkdir p; echo b >b; ln -s ../b p/b"
      - file: {path: "{{ root }}/p", state: directory, owner: daemon, recurse: true}
    states: [none]
    fails: [none]
  boolean: # both fail without SELinux
    tasks: [seboolean: {name: hrun_none, state: true, persistent: true}]
    states: [none]
  hard:
    tasks: [file: {path: /srv/p, src: /srv/q, state: hard}]
    stays: state=hard
