pure: true
defaults:
  e_text: "it's a-b & c.d#\t~"
  e_switch: "on"
  e_version: 1.2rc1
  e_list: [a, b]
  e_base: [{name: a, mode: "0600"}]
  e_more: []
  e_map: {}
  e_table: {a: one}
  e_entry: "{{ e_table[e_head] }}"
  e_head: "{{ e_list | first }}"
states:
  plain: "true"
  other: "mkdir -p ../host_vars; echo '{e_text: a=b, e_switch: false, e_version: 1.10.3, e_list: [c], e_more: [{name: z, note: n}], e_given: g, e_map: {b: [1], a: null}}' > ../host_vars/other.yml"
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
      - copy: {dest: "{{ root }}/{{ item.name }}", content: "{{ item.note | default('-') }}."}
        loop: "{{ e_base + e_more }}"
  counted:
    tasks:
      - {command: "touch {{ root }}/list", when: e_more | length > 0}
      - {command: "touch {{ root }}/map", when: e_map}
      - template: {src: counted.j2, dest: "{{ root }}/f"}
  optional_facts:
    tasks:
      - copy: {dest: "{{ root }}/f", content: "{{ ansible_user_id }} {{ ansible_env.HOME }} {{ ansible_facts.userspace_bits }}."}
      - {command: "touch {{ root }}/g", when: "ansible_selinux is defined and ansible_selinux.status == 'enabled'"}
  settings:
    tasks:
      - {command: "touch {{ root }}/f", when: "ansible_connection == 'local' and ansible_version.full is version('2.9', '>=')"}
  table:
    tasks:
      - {copy: {dest: "{{ root }}/f", content: "{{ e_entry }}."}, when: e_switch | bool}
      - copy: {dest: "{{ root }}/g", content: "{{ e_head | default('none') }}."}
    states: [plain, other]
files:
  templates/counted.j2: "{{ e_more }} {{ e_map }}."
