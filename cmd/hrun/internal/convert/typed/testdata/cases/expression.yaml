pure: true
defaults:
  e_text: "it's a-b & c.d#\t~"
  e_switch: "on"
  e_version: 1.2rc1
  e_list: [a, b]
  e_base: [{name: a, mode: "0600"}]
  e_more: []
states:
  plain: "true"
  other: "mkdir -p ../host_vars; echo '{e_text: a=b, e_switch: false, e_version: 1.10.3, e_list: [c], e_more: [{name: z, note: n}], e_given: g}' > ../host_vars/other.yml"
  odd: "mkdir -p ../host_vars; echo '{e_text: \"\", e_switch: 1, e_version: latest, e_list: []}' > ../host_vars/odd.yml"
cases:
  text:
    tasks:
      - copy:
          dest: "{{ root }}/f"
          content: "<{{ e_text | quote }}> <{{ e_text | regex_escape }}> <{{ e_text.lstrip('ti') }}> <{{ e_text.rstrip('~b') }}> <{{ '+'.join(e_text.split()) }}>"
  bool:
    tasks: [{command: "touch {{ root }}/f", when: e_switch | bool}]
  version:
    states: [plain, other]
    tasks: [{command: "touch {{ root }}/f", when: "e_version is version('1.9', '<')"}]
  index:
    states: [plain, other]
    tasks:
      - copy: {dest: "{{ root }}/f", content: "{{ e_list | last }} {{ e_list[1] | default('none') }} {{ e_text.split('=')[-1] }}."}
  conditional:
    tasks:
      - copy: {dest: "{{ root }}/f", content: "{{ e_given if e_given is defined else 'none' }} {{ e_list[0] if e_list else 'empty' }}."}
      - copy: {dest: "{{ root }}/g", content: "a{% if e_given is defined %}={{ e_given }}{% endif %}."}
  joined_lists:
    tasks:
      - copy: {dest: "{{ root }}/{{ item.name }}", content: "{{ item.note | default('-') }}.", mode: "{{ item.mode | default('0640') }}"}
        loop: "{{ e_base + e_more }}"
  fact_for_template:
    tasks:
      - set_fact: {e_many: "{{ e_list | length > 1 }}", e_path: "{{ root }}/x"}
      - template: {src: t.j2, dest: "{{ root }}/f"}
files:
  templates/t.j2: "{{ e_many }} {{ e_path }} {% if e_many %}many{% endif %}"
