# test: needs root
# test: current
- hosts: all
  gather_facts: false
  tasks:
    - name: prepare
      shell: |
        cd {{ dir }}
        umask 022; mkdir -p t/sub/deep t/.hidden; echo text >t/a.txt; printf 'one\ntwo\n' >t/sub/b.log; head -c 2048 /dev/zero >t/sub/deep/c.txt; touch t/.dot t/.hidden/d.txt
        chmod 640 t/a.txt; chown 4711 t/.dot; touch -d '2020-01-02 03:04:05.5 UTC' t/a.txt; ln -s a.txt t/link; ln -s nowhere t/dangling; ln -s sub t/to_sub
    - name: status
      stat: "{{ item }}"
      register: r
      loop:
        - {path: "{{ dir }}/t/a.txt"}
        - {path: "{{ dir }}/t/link"}
        - {path: "{{ dir }}/t/link", follow: true, checksum_algorithm: sha256, get_mime: false}
        - {path: "{{ dir }}/t/dangling", follow: true}
        - {path: "{{ dir }}/t/dangling"}
        - {path: "{{ dir }}/t/sub/"}
        - {path: "{{ dir }}/t/.dot", get_checksum: false}
        - {path: "{{ dir }}/no/such"}
    - name: status, results
      debug:
        msg: |-
          {% for x in r.results %}
          {% for key in x.stat | reject('eq', 'disk_usage_bytes') | sort %}{{ key }}{% if key not in varying %}={{ x.stat[key] | string | replace(dir, 'DIR') }}{% endif %} {% endfor %}

          {% endfor %}
          {{ r.results[0].stat.mtime }}
      vars:
        varying: [atime, ctime, mtime, inode, dev, size, nlink, blocks, block_size, version, attributes, attr_flags]
    - name: searches
      find: "{{ item }}"
      register: r
      loop:
        - {paths: "{{ dir }}/t"}
        - {paths: "{{ dir }}/t/", recurse: true, patterns: "*.txt,*.log", excludes: "[c]*"}
        - {paths: "{{ dir }}/t", recurse: true, depth: 2, hidden: true, file_type: any}
        - {paths: "{{ dir }}/t", recurse: true, follow: true, use_regex: true, patterns: ['b\.']}
        - {paths: ["{{ dir }}/t", "{{ dir }}/none"], file_type: link}
        - {paths: "{{ dir }}/t", recurse: true, size: 2k, get_checksum: true}
        - {paths: "{{ dir }}/t", recurse: true, age: 1w}
        - {paths: "{{ dir }}/t", recurse: true, age: -1d, size: -1k}
        - {paths: "{{ dir }}/t", recurse: true, contains: tw}
        - {paths: "{{ dir }}/t", recurse: true, contains: 'e\nt', read_whole_file: true}
        - {paths: "{{ dir }}/t", recurse: true, mode: "u=rw,g=r"}
    - name: searches, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ x.matched }} of {{ x.examined if "depth" not in x.item }}, {{ x.msg if not x.skipped_paths }}: {{ x.files | map(attribute='path') | sort | join(' ') | replace(dir, 'DIR') }} {{ x.skipped_paths.values() | join | replace(dir, 'DIR') }}
          {% endfor %}
          {{ r.results[5].files[0] | reject('in', ['blocks', 'disk_usage_bytes']) | sort | join(' ') }} {{ r.results[5].files[0].checksum }}
    - name: reading
      slurp: "{{ item }}"
      register: r
      ignore_errors: true
      loop:
        - {src: "{{ dir }}/t/link"}
        - {src: "{{ dir }}/t/none"}
        - {src: "{{ dir }}/t"}
    - name: reading, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ loop.index }}{% for key in ['failed', 'content', 'encoding', 'source'] if key in x %} {{ key }}={{ x[key] | string | replace(dir, 'DIR') }}{% endfor %}

          {% endfor %}
    - name: why reading fails
      debug: {msg: "{{ r.results[1:] | map(attribute='msg') | map('regex_search', 'not found|is a directory') | join(', ') }}"}
    - name: fetching
      fetch: "{{ item }}"
      register: r
      ignore_errors: true
      loop:
        - {src: "{{ dir }}/t/a.txt", dest: "{{ dir }}/got/", flat: true}
        - {src: "{{ dir }}/t/a.txt", dest: "{{ dir }}/got/a.txt", flat: true}
        - {src: "{{ dir }}/t/sub/deep/c.txt", dest: "{{ shared }}"}
        - {src: "{{ dir }}/t/none", dest: "{{ dir }}/got", fail_on_missing: false}
        - {src: "{{ dir }}/t/none", dest: "{{ dir }}/got"}
        - {src: "{{ dir }}/t/a.txt", dest: "{{ dir }}/got", flat: true}
    - name: fetching, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ loop.index }}{% for key in ['failed', 'changed', 'checksum', 'md5sum', 'remote_checksum'] if key in x %} {{ key }}={{ x[key] | string | replace(dir, 'DIR') }}{% endfor %} {{ x.msg | default('') | regex_findall('does not exist|is an existing directory') | join(', ') }}

          {% endfor %}
    - {name: a temporary file, tempfile: {path: "{{ dir }}", suffix: .x}, register: temporary}
    - {name: a temporary directory, tempfile: {path: "{{ dir }}", prefix: p, state: directory}, register: private}
    - name: names and modes
      assert:
        that:
          - r.results[2].dest == shared + '/' + inventory_hostname + dir + '/t/sub/deep/c.txt'
          - r.results[2].dest is file
          - temporary.path is match(dir + '/ansible[.]\w{8}[.]x$') and temporary.mode == '0600' and temporary.state == 'file'
          - private.path is match(dir + '/p\w{8}$') and private.mode == '0700' and private.state == 'directory'
    - name: what is there
      shell: >-
        cd {{ dir }}/got && find . -mindepth 1 ! -name '*~' | LC_ALL=C sort | while IFS= read -r n; do
        printf '%s %s %s ' "$n" "$(stat -c '%A %u:%g' "$n")" "$(readlink "$n")";
        if [ -f "$n" ] && [ ! -L "$n" ]; then printf '%s ' "$(stat -c %h "$n")"; head -c 60 "$n" | od -An -c | tr -d ' \n'; fi; echo; done
      register: tree
      changed_when: false
    - name: what is there, listed
      debug: {msg: "{{ tree.stdout | replace(dir, 'DIR') }}"}
