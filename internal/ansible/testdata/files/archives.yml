# test: needs root zip unzip
# test: uses zip unzip
# test: current
- hosts: all
  gather_facts: false
  tasks:
    - name: prepare
      shell: |
        cd {{ dir }}
        umask 022; mkdir -p app/bin out/tar out/strip out/zip out/some out/url out/parts; echo run >app/bin/run; chmod 750 app/bin/run; echo text >'app/read me'; ln -s bin/run app/link; ln app/bin/run app/hard
        tar --sort=name -czf a.tgz app; zip -q a.zip app app/bin app/bin/run 'app/read me'; echo other >out/tar/other; touch empty
        printf one >out/parts/1; echo two >out/parts/2; echo hidden >out/parts/.3; mkdir out/parts/4
    - name: archives
      unarchive: "{{ item }}"
      register: r
      loop:
        - {src: "{{ dir }}/a.tgz", dest: "{{ dir }}/out/tar", list_files: true}
        - {src: "{{ dir }}/a.tgz", dest: "{{ dir }}/out/tar", remote_src: true}
        - {src: "{{ dir }}/a.tgz", dest: "{{ dir }}/out/strip", remote_src: true, extra_opts: [--strip-components=1], owner: daemon, mode: "u=rwX,go="}
        - {src: "{{ dir }}/a.zip", dest: "{{ dir }}/out/zip", list_files: true, group: daemon}
        - {src: "{{ dir }}/a.zip", dest: "{{ dir }}/out/zip", remote_src: true, group: daemon}
        - {src: "{{ dir }}/a.tgz", dest: "{{ dir }}/out/some", exclude: ["read*", link]}
        - {src: "{{ dir }}/a.tgz", dest: "{{ dir }}/out/some", creates: "{{ dir }}/out/some/app"}
        - {src: "file://{{ dir }}/a.tgz", dest: "{{ dir }}/out/url", remote_src: true, include: ["app/read me"]}
        - {src: "file://{{ dir }}/a.tgz", dest: "{{ dir }}/out/url", remote_src: true, include: ["app/read me"]}
    - name: archives, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ loop.index }}{% for key in ['changed', 'skipped', 'handler', 'dest', 'state', 'files'] if key in x %} {{ key }}={{ x[key] | string | replace(dir, 'DIR') }}{% endfor %}

          {% endfor %}
    - name: damage
      shell: |
        cd {{ dir }}
        echo TEXT >'out/tar/app/read me'; rm out/zip/app/bin/run
    - name: repair
      unarchive: "{{ item }}"
      register: r
      loop:
        - {src: "{{ dir }}/a.tgz", dest: "{{ dir }}/out/tar"}
        - {src: "{{ dir }}/a.zip", dest: "{{ dir }}/out/zip", group: daemon}
    - name: repair, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ loop.index }}{% for key in ['changed'] if key in x %} {{ key }}={{ x[key] | string | replace(dir, 'DIR') }}{% endfor %}

          {% endfor %}
    - name: errors
      unarchive: "{{ item }}"
      register: r
      ignore_errors: true
      loop:
        - {src: "{{ dir }}/a.tgz", dest: "{{ dir }}/none"}
        - {src: "{{ dir }}/none", dest: "{{ dir }}/out", remote_src: true}
        - {src: "{{ dir }}/empty", dest: "{{ dir }}/out", remote_src: true}
    - name: errors, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ loop.index }}{% for key in ['failed'] if key in x %} {{ key }}={{ x[key] | string | replace(dir, 'DIR') }}{% endfor %} {{ x.msg | default('') | regex_findall('existing dir|does not exist') | join(', ') }}

          {% endfor %}
    - name: fragments
      assemble: "{{ item }}"
      register: r
      loop:
        - {src: "{{ dir }}/out/parts", dest: "{{ dir }}/out/all"}
        - {src: "{{ dir }}/out/parts", dest: "{{ dir }}/out/all"}
        - {src: "{{ dir }}/out/parts", dest: "{{ dir }}/out/visible", ignore_hidden: true, delimiter: '#\t#', mode: "0600"}
        - {src: "{{ dir }}/out/parts", dest: "{{ dir }}/out/local", regexp: '[23]$', remote_src: false}
    - name: fragments, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ loop.index }}{% for key in ['changed', 'dest', 'checksum', 'mode'] if key in x %} {{ key }}={{ x[key] | string | replace(dir, 'DIR') }}{% endfor %}

          {% endfor %}
    - name: what is there
      shell: >-
        cd {{ dir }}/out && find . -mindepth 1 ! -name '*~' | LC_ALL=C sort | while IFS= read -r n; do
        printf '%s %s %s ' "$n" "$(stat -c '%A %u:%g' "$n")" "$(readlink "$n")";
        if [ -f "$n" ] && [ ! -L "$n" ]; then printf '%s ' "$(stat -c %h "$n")"; head -c 60 "$n" | od -An -c | tr -d ' \n'; fi; echo; done
      register: tree
      changed_when: false
    - name: what is there, listed
      debug: {msg: "{{ tree.stdout | replace(dir, 'DIR') }}"}
