# test: needs root
# test: current
- hosts: all
  gather_facts: false
  tasks:
    - name: prepare
      shell: |
        cd {{ dir }}
        umask 022; mkdir -p tree/sub empty full outside; echo a >a; echo b >b; echo c >c; echo s >setid; chmod 4755 setid
        echo x >tree/x; chmod 700 tree/x; echo y >tree/sub/y; echo o >outside/o; ln -s ../outside tree/out; ln -s nowhere tree/dangling; touch full/f
        ln -s a to_a; ln -s empty to_dir
    - name: states
      file: "{{ item }}"
      register: r
      loop:
        - {path: "{{ dir }}/a", mode: "0600"}
        - {path: "{{ dir }}/a", mode: 0600, state: file}
        - {path: "{{ dir }}/a", mode: "u+x,g=u"}
        - {path: "{{ dir }}/to_a", mode: "0640", state: file}
        - {path: "{{ dir }}/b", mode: "0000", group: "1"}
        - {path: "{{ dir }}/setid", owner: daemon, mode: "4755"}
        - {path: "{{ dir }}/new/er/est/", state: directory, mode: "2750", owner: daemon}
        - {path: "{{ dir }}/new/er", state: directory, mode: "0755"}
        - {path: "{{ dir }}/to_dir", state: directory}
        - {path: "{{ dir }}/new"}
        - {path: "{{ dir }}/touched", state: touch, mode: "u=rw,go="}
        - {path: "{{ dir }}/touched", state: touch}
        - {path: "{{ dir }}/touched", state: touch, access_time: preserve, modification_time: preserve}
        - {path: "{{ dir }}/touched", modification_time: "202001020304.05"}
        - {path: "{{ dir }}/touched", modification_time: "2020-01-02 03:04:05", modification_time_format: "%Y-%m-%d %H:%M:%S"}
        - {path: "{{ dir }}/link", src: "{{ dir }}/a", state: link}
        - {path: "{{ dir }}/link", src: "{{ dir }}/a", state: link}
        - {path: "{{ dir }}/link", src: b, state: link, owner: "4711", follow: false}
        - {path: "{{ dir }}/link2", src: "{{ dir }}/c", state: link, mode: "0604"}
        - {path: "{{ dir }}/link3", src: c, state: link, mode: "0606"}
        - {path: "{{ dir }}/link4", src: nowhere, state: link, force: true}
        - {path: "{{ dir }}/empty", src: c, state: link, force: true}
        - {path: "{{ dir }}/hard", src: "{{ dir }}/c", state: hard}
        - {path: "{{ dir }}/hard", src: "{{ dir }}/c", state: hard}
        - {path: "{{ dir }}/new", src: "{{ dir }}/c", state: hard}
        - {path: "{{ dir }}/hard", src: "{{ dir }}/a", state: hard, force: true}
        - {path: "{{ dir }}/tree", recurse: true, mode: "u=rwX,g=rX,o=", group: daemon}
        - {path: "{{ dir }}/tree", recurse: true, mode: "u=rwX,g=rX,o=", group: daemon}
        - {path: "{{ dir }}/tree", state: directory, recurse: true, owner: "4711", follow: false}
        - {path: "{{ dir }}/new/er/est", state: absent}
        - {path: "{{ dir }}/no/such", state: absent}
        - {path: "{{ dir }}/to_a", state: absent}
        - {path: "", state: absent}
    - name: states, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ loop.index }}{% for key in ['changed', 'path', 'dest', 'src', 'state', 'mode', 'uid', 'gid'] if key in x %} {{ key }}={{ x[key] | string | replace(dir, 'DIR') }}{% endfor %}

          {% endfor %}
    - name: errors
      file: "{{ item }}"
      register: r
      ignore_errors: true
      loop:
        - {path: "{{ dir }}/none"}
        - {path: "{{ dir }}/tree", state: file}
        - {path: "{{ dir }}/b", state: directory}
        - {path: "{{ dir }}/l", src: nowhere, state: link}
        - {path: "{{ dir }}/b", src: c, state: link}
        - {path: "{{ dir }}/full", src: c, state: link, force: true}
        - {path: "{{ dir }}/l", state: hard, src: "{{ dir }}/none"}
        - {path: "{{ dir }}/b", state: hard, src: "{{ dir }}/c"}
        - {path: "{{ dir }}/b", state: file, recurse: true}
        - {path: "{{ dir }}/b", owner: nosuch}
        - {path: "{{ dir }}/b", mode: "u+q"}
    - name: errors, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ loop.index }}{% for key in ['failed'] if key in x %} {{ key }}={{ x[key] | string | replace(dir, 'DIR') }}{% endfor %} {{ x.msg | default('') | regex_findall('is absent|is directory|already exists as a file|does not exist|refusing to convert from file to symlink|is not empty|recurse|user nosuch|octal|symbolic') | join(', ') }}

          {% endfor %}
    - name: a variable in a path
      file: {path: "$PLACE/from_variable", state: touch}
      environment: {PLACE: "{{ dir }}"}
    - {name: the time, stat: {path: "{{ dir }}/touched"}, register: touched}
    - name: the time was set
      assert: {that: "'%Y-%m-%d %H:%M:%S' | strftime(touched.stat.mtime) == '2020-01-02 03:04:05'"}
    - name: what is there
      shell: >-
        cd {{ dir }}/. && find . -mindepth 1 ! -name '*~' | LC_ALL=C sort | while IFS= read -r n; do
        printf '%s %s %s ' "$n" "$(stat -c '%A %u:%g' "$n")" "$(readlink "$n")";
        if [ -f "$n" ] && [ ! -L "$n" ]; then printf '%s ' "$(stat -c %h "$n")"; head -c 60 "$n" | od -An -c | tr -d ' \n'; fi; echo; done
      register: tree
      changed_when: false
    - name: what is there, listed
      debug: {msg: "{{ tree.stdout | replace(dir, 'DIR') }}"}
