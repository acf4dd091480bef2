# test: needs root
# test: current
- hosts: all
  gather_facts: false
  tasks:
    - name: prepare
      shell: |
        cd {{ dir }}
        umask 022
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i01
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i02
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i03
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i04
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i05
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i06
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i07
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i08
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i09
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i10
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i11
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i12
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i13
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i14
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i15
        printf 'top = 1\n\n[a]\nx=1\n; y = 2\nm = 1\nm = 2\nbare\n\n# about b\n[b]\nx = 1\n[b]\nx = 2\n' >i16
        printf '[a]\r\nx = 1\r\n' >i17
        printf '[a]\r\nx = 1\r\n' >i18
        printf '[a]\nx = 1' >i19
        printf '\357\273\277[a]\nx = 1\n' >i20
    - name: settings
      community.general.ini_file: "{{ item }}"
      register: r
      loop:
        - {path: "{{ dir }}/i01", section: a, option: x, value: "1"}
        - {path: "{{ dir }}/i02", section: a, option: x, value: "1", ignore_spaces: true}
        - {path: "{{ dir }}/i03", section: a, option: "y", value: "3", no_extra_spaces: true}
        - {path: "{{ dir }}/i04", section: a, option: "y", value: "3", modify_inactive_option: false}
        - {path: "{{ dir }}/i05", section: a, option: m, value: "2"}
        - {path: "{{ dir }}/i06", section: a, option: m, values: ["3", "1", "4"]}
        - {path: "{{ dir }}/i07", section: a, option: m, value: "3", exclusive: false}
        - {path: "{{ dir }}/i08", section: a, option: m, value: "1", exclusive: false, state: absent}
        - {path: "{{ dir }}/i09", section: a, option: m, state: absent}
        - {path: "{{ dir }}/i10", section: a, option: bare, allow_no_value: true}
        - {path: "{{ dir }}/i11", section: a, option: x, allow_no_value: true}
        - {path: "{{ dir }}/i12", section: a, option: x, value: "5", allow_no_value: true}
        - {path: "{{ dir }}/i13", section: a, state: absent}
        - {path: "{{ dir }}/i14", option: second, value: ""}
        - {path: "{{ dir }}/i15", section: b, option: z, value: "9", section_has_values: [{option: x, value: "2"}]}
        - {path: "{{ dir }}/i16", section: b, option: z, value: "9", section_has_values: [{option: x, value: "3"}]}
        - {path: "{{ dir }}/i17", section: a, option: x, value: "1"}
        - {path: "{{ dir }}/i18", section: a, option: x, value: "2"}
        - {path: "{{ dir }}/i19", section: a, option: x, value: "1"}
        - {path: "{{ dir }}/i20", section: a, option: x, value: "2"}
        - {path: "{{ dir }}/i21", section: a, option: x, value: "1", mode: "0600"}
        - {path: "{{ dir }}/i22", option: x, value: "1"}
        - {path: "{{ dir }}/i23", section: a, option: x, state: absent}
    - name: settings, results
      debug:
        msg: |-
          {% for x in r.results %}
          {{ loop.index }}{% for key in ['changed', 'msg', 'state', 'mode'] if key in x %} {{ key }}={{ x[key] | string | replace(dir, 'DIR') }}{% endfor %}

          {% endfor %}
    - name: a block between empty lines
      blockinfile: {path: "{{ dir }}/i02", block: x, insertafter: '^x=', prepend_newline: true, append_newline: true}
    - name: what is there
      shell: >-
        cd {{ dir }}/. && find . -mindepth 1 ! -name '*~' | LC_ALL=C sort | while IFS= read -r n; do
        printf '%s %s %s ' "$n" "$(stat -c '%A %u:%g' "$n")" "$(readlink "$n")";
        if [ -f "$n" ] && [ ! -L "$n" ]; then printf '%s ' "$(stat -c %h "$n")"; cat "$n" | od -An -c | tr -d ' \n'; fi; echo; done
      register: tree
      changed_when: false
    - name: what is there, listed
      debug: {msg: "{{ tree.stdout | replace(dir, 'DIR') }}"}
