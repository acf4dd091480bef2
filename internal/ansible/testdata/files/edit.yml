# test: needs root
# test: legacy
- hosts: all
  gather_facts: false
  tasks:
    - name: prepare
      shell: |
        cd {{ dir }}
        umask 022
        printf 'a=1\nb=2\na=3\n# end\n' >l01
        printf 'a=1\nb=2\na=3\n# end\n' >l02
        printf 'a=1\nb=2\na=3\n# end\n' >l03
        printf 'a=1\nb=2\na=3\n# end\n' >l04
        printf 'a=1\nb=2\na=3\n# end\n' >l05
        printf 'a=1\nb=2\na=3\n# end\n' >l06
        printf 'a=1\nb=2\na=3\n# end\n' >l07
        printf 'a=1\nb=2\na=3\n# end\n' >l08
        printf 'a=1\nb=2\na=3\n# end\n' >l09
        printf 'a=1\nb=2\na=3\n# end\n' >l10
        printf 'a=1\nb=2\na=3\n# end\n' >l11
        printf 'a=1\nb=2\na=3\n# end\n' >l12
        printf 'a=1\nb=2\na=3\n# end\n' >l13
        printf 'a=1\nb=2\na=3\n# end\n' >l14
        printf 'a=1\nb=2\na=3\n# end\n' >l15
        printf 'a=1\r\nb=2\r\n' >l16
        printf 'a=1\r\nb=2\r\n' >l17
        printf 'a=1\r\nb=2\r\n' >l18
        printf 'a=1\nb=2' >l19
        printf 'a=1\nb=2' >l20
        printf 'a=1\nb=2' >l21
        printf '' >l22
        printf '\357\273\277a=1\nb=\351\n' >l23
    - name: lines
      lineinfile: "{{ item }}"
      register: r
      loop:
        - {path: "{{ dir }}/l01", line: b=2}
        - {path: "{{ dir }}/l02", regexp: '^a=', line: a=9}
        - {path: "{{ dir }}/l03", regexp: '^a=', line: a=9, firstmatch: true}
        - {path: "{{ dir }}/l04", search_string: '=2', line: found}
        - {path: "{{ dir }}/l05", line: new, insertafter: '^a'}
        - {path: "{{ dir }}/l06", line: new, insertafter: '^a', firstmatch: true}
        - {path: "{{ dir }}/l07", line: b=2, insertafter: '^a', firstmatch: true}
        - {path: "{{ dir }}/l08", line: new, insertbefore: '^a'}
        - {path: "{{ dir }}/l09", line: new, insertbefore: BOF}
        - {path: "{{ dir }}/l10", line: new, insertbefore: nothing, mode: "0600"}
        - {path: "{{ dir }}/l11", regexp: '^(?P<k>b)=(\d)$', line: '\g<k>=\2\2', backrefs: true}
        - {path: "{{ dir }}/l12", regexp: '^(a=.*)$', line: '\1 more', backrefs: true}
        - {path: "{{ dir }}/l13", regexp: '^z', line: z, backrefs: true}
        - {path: "{{ dir }}/l14", regexp: '^a', state: absent}
        - {path: "{{ dir }}/l15", line: "x\ny"}
        - {path: "{{ dir }}/l16", line: b=2}
        - {path: "{{ dir }}/l17", line: c=3}
        - {path: "{{ dir }}/l18", line: b=2, state: absent}
        - {path: "{{ dir }}/l19", line: b=2}
        - {path: "{{ dir }}/l20", line: c=3}
        - {path: "{{ dir }}/l21", line: c=3, insertbefore: '^b'}
        - {path: "{{ dir }}/l22", line: ""}
        - {path: "{{ dir }}/l23", regexp: '^a', line: a=2}
        - {path: "{{ dir }}/l24", line: first, create: true, mode: "u+x"}
        - {path: "{{ dir }}/l25", line: x, state: absent}
    - name: lines, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ loop.index }}{% for key in ['changed', 'found', 'backup'] if key in x %} {{ key }}={{ x[key] | string | replace(dir, 'DIR') }}{% endfor %} {{ x.msg | default('') | regex_findall('line added|line replaced|[0-9]+ line.s. removed|changed|file not present') | join(', ') }}

          {% endfor %}
    - name: prepare
      shell: |
        cd {{ dir }}
        umask 022
        printf 'a=1\nb=2\na=3\n# end\n' >b01
        printf 'a=1\nb=2\na=3\n# end\n' >b02
        printf 'a=1\nb=2\na=3\n# end\n' >b03
        printf 'a=1\nb=2\na=3\n# end\n' >b04
        printf 'a=1\nb=2' >b05
        printf 'a=1\r\nb=2\r\n' >b06
        printf 'a\n# BEGIN ANSIBLE MANAGED BLOCK\nold\n# END ANSIBLE MANAGED BLOCK\nz\n' >b07
        printf 'a\n# BEGIN ANSIBLE MANAGED BLOCK\nold\n# END ANSIBLE MANAGED BLOCK\nz\n' >b08
        printf 'a\n# BEGIN ANSIBLE MANAGED BLOCK\nold\n# END ANSIBLE MANAGED BLOCK\nz\n' >b09
        printf 'a\n# BEGIN ANSIBLE MANAGED BLOCK\nold\n# END ANSIBLE MANAGED BLOCK\nz\n' >b10
    - name: blocks
      blockinfile: "{{ item }}"
      register: r
      loop:
        - {path: "{{ dir }}/b01", block: "x\ny"}
        - {path: "{{ dir }}/b02", block: x, insertafter: '^a', marker: '<{mark}>'}
        - {path: "{{ dir }}/b03", block: x, insertbefore: '(?m)2\na'}
        - {path: "{{ dir }}/b04", block: x, insertbefore: BOF}
        - {path: "{{ dir }}/b05", block: x}
        - {path: "{{ dir }}/b06", block: x, insertafter: '^a'}
        - {path: "{{ dir }}/b07", block: new}
        - {path: "{{ dir }}/b08", block: old}
        - {path: "{{ dir }}/b09", block: ""}
        - {path: "{{ dir }}/b10", state: absent}
        - {path: "{{ dir }}/b11", block: x, create: true}
    - name: blocks, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ loop.index }}{% for key in ['changed', 'msg'] if key in x %} {{ key }}={{ x[key] | string | replace(dir, 'DIR') }}{% endfor %}

          {% endfor %}
    - name: prepare
      shell: |
        cd {{ dir }}
        umask 022
        printf 'a=1\nb=2\na=3\n# end\n' >r01
        printf 'a=1\nb=2\na=3\n# end\n' >r02
        printf 'a=1\nb=2\na=3\n# end\n' >r03
        printf 'a=1\nb=2\na=3\n# end\n' >r04
        printf 'a=1\nb=2\na=3\n# end\n' >r05
        printf 'a=1\nb=2\na=3\n# end\n' >r06
        printf 'a=1\r\nb=2\r\n' >r07
        printf 'a=1\r\nb=2\r\n' >r08
        printf '\357\273\277a=1\nb=\351\n' >r09
    - name: replacements
      replace: "{{ item }}"
      register: r
      loop:
        - {path: "{{ dir }}/r01", regexp: '^a=(\d)$', replace: 'A=\1\1'}
        - {path: "{{ dir }}/r02", regexp: '^a.*\n'}
        - {path: "{{ dir }}/r03", regexp: a, replace: x, after: 'b=2'}
        - {path: "{{ dir }}/r04", regexp: '\d', replace: x, after: 'a=', before: 'a='}
        - {path: "{{ dir }}/r05", regexp: a, replace: x, before: nothing}
        - {path: "{{ dir }}/r06", regexp: a, replace: aa}
        - {path: "{{ dir }}/r07", regexp: '1$', replace: x}
        - {path: "{{ dir }}/r08", regexp: a, replace: x}
        - {path: "{{ dir }}/r09", regexp: 'b=', replace: c=}
    - name: replacements, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ loop.index }}{% for key in ['changed', 'rc'] if key in x %} {{ key }}={{ x[key] | string | replace(dir, 'DIR') }}{% endfor %} {{ x.msg | default('') | regex_findall('[0-9]+ replacements made|did not match') | join(', ') }}

          {% endfor %}
    - name: errors
      lineinfile: "{{ item }}"
      register: r
      ignore_errors: true
      loop:
        - {path: "{{ dir }}/none", line: x}
        - {path: "{{ dir }}/", line: x}
        - {path: "{{ dir }}/l01", line: x, backrefs: true}
        - {path: "{{ dir }}/l01", line: x, validate: "false %s"}
    - name: errors, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ loop.index }}{% for key in ['failed', 'rc'] if key in x %} {{ key }}={{ x[key] | string | replace(dir, 'DIR') }}{% endfor %} {{ x.msg | default('') | regex_findall('does not exist|is a directory|backrefs|failed to validate') | join(', ') }}

          {% endfor %}
    - name: what is there
      shell: >-
        cd {{ dir }}/. && find . -mindepth 1 ! -name '*~' | LC_ALL=C sort | while IFS= read -r n; do
        printf '%s %s %s ' "$n" "$(stat -c '%A %u:%g' "$n")" "$(readlink "$n")";
        if [ -f "$n" ] && [ ! -L "$n" ]; then printf '%s ' "$(stat -c %h "$n")"; cat "$n" | od -An -c | tr -d ' \n'; fi; echo; done
      register: tree
      changed_when: false
    - name: what is there, listed
      debug: {msg: "{{ tree.stdout | replace(dir, 'DIR') }}"}
