- hosts: all
  gather_facts: false
  vars:
    show: echo "${LC_CTYPE:-none} $(printf '\303\244' | wc -m)"
    unset: {LANG: "", LC_CTYPE: "", LC_ALL: ""}
  tasks:
    - name: shell
      shell: "{{ show }}"
      environment: "{{ unset | combine(item) }}"
      loop: [{}, {LANG: C}, {LANG: C.UTF-8}, {LANG: C.UTF-8, LC_CTYPE: POSIX}, {LC_ALL: POSIX}]
      register: shell
    - {name: async, shell: "{{ show }}", environment: "{{ unset }}", async: 600, poll: 1, register: job}
    - {name: raw, raw: "{{ show }}", register: raw}
    - {name: facts, setup: {gather_subset: "!all,!min,env"}, environment: "{{ unset }}"}
    - name: Python chooses UTF-8 if there is no locale
      debug:
        msg: "{{ shell.results | map(attribute='stdout') | join(', ') }}; {{ job.stdout }}; {{ raw.stdout[:4] }}; {{ ansible_facts.env.LC_CTYPE }}"
