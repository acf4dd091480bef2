defaults:
  v_name: "{{ v_default }}"
  v_path: "{{ root }}/{{ v_name }}.conf"
  v_needs: "{{ v_given }}!"
  v_table: {a: 1, 2: b}
files:
  vars/main.yml: "{v_default: main, v_any: {1: main}, v_search: {files: ['{{ ansible_system }}.yml', other.yml], paths: [vars]}}"
  vars/Linux.yml: "{v_default: linux, v_any: {1: linux}, v_version: '1', v_dir: 'dir{{ v_version }}'}"
  vars/other.yml: "{v_default: other, v_version: '2', v_dir: 'dir{{ v_version }}'}"
  templates/t.j2: "{{ v_name }} {{ v_table }} {{ v_any }}"
states:
  plain: "true"
  given: "mkdir -p ../host_vars; echo '{v_name: \"{{ v_default }}-x\", v_given: g, v_table: [], v_asked: {a: 1}}' > ../host_vars/given.yml"
cases:
  derived:
    tasks:
      - copy: {content: a, dest: "{{ v_path }}", mode: "0644"}
      - include_vars: "{{ ansible_system }}.yml"
      - copy: {content: b, dest: "{{ v_path }}", mode: "0644"}
      - set_fact: {v_default: set}
      - template: {src: t.j2, dest: "{{ v_path }}", mode: "0644"}
  derived_from_new:
    tasks:
      - shell: echo {{ v_needs | default('none') }} >>{{ root }}/f
      - set_fact: {v_given: set}
      - shell: echo {{ v_needs }} >>{{ root }}/f
  given_input:
    states: [given]
    tasks:
      - shell: echo {{ v_needs }} >>{{ root }}/f
  untyped:
    tasks:
      - template: {src: t.j2, dest: "{{ root }}/before", mode: "0644"}
      - set_fact: {v_table: {3: c}}
      - include_vars: Linux.yml
      - template: {src: t.j2, dest: "{{ root }}/after", mode: "0644"}
  asked:
    tasks:
      - command: touch {{ root }}/f
        when: v_asked is defined
  twice:
    tasks:
      - include_vars: "{{ ansible_system }}.yml"
      - shell: echo {{ v_dir }} {{ v_name }} >>{{ root }}/f
      - include_vars: other.yml
        when: v_given is defined
      - shell: echo {{ v_dir }} {{ v_name }} >>{{ root }}/f
      - include_vars: "{{ ansible_system }}.yml"
      - shell: echo {{ v_dir }} {{ v_name }} >>{{ root }}/f
  search_in_vars:
    tasks:
      - include_vars: "{{ lookup('first_found', v_search) }}"
      - shell: echo {{ v_dir }} >{{ root }}/f
  search_by_fact:
    tasks:
      - set_fact: {v_found: "{{ query('first_found', options, errors='ignore') }}"}
        vars: {options: {files: ["{{ ansible_system }}.yml", other.yml], paths: ["{{ role_path }}/vars"]}}
      - include_vars: "{{ v_found[0] }}"
      - shell: echo {{ v_dir }} >{{ root }}/f
  search_skips_undefined:
    tasks:
      - include_vars: "{{ item }}"
        with_first_found: ["{{ v_flavor }}.yml", other.yml]
      - shell: echo {{ v_dir }} {{ v_flavor | default('') }} >{{ root }}/f
  search_outside:
    tasks:
      - include_vars: "{{ item }}"
        with_first_found:
          - {files: ["{{ ansible_system }}.yml"], paths: ["{{ playbook_dir }}/none", "{{ role_path }}/vars", "{{ playbook_dir }}/vars"]}
      - shell: echo {{ v_dir }} >{{ root }}/f
  local_in_jinja:
    tasks:
      - template: {src: t.j2, dest: "{{ root }}/f", mode: "0644"}
        vars: {v_any: "{{ inner | reverse | list }}", inner: "{{ range(3) | list }}"}
  list_as_text:
    stays: depends on how Ansible sets it
    tasks:
      - set_fact: {v_list: "[{% for n in [1, 2] %}'{{ v_name }}', {% endfor %}]"}
  search_skips_computed:
    stays: skips a name whose variable is undefined
    tasks:
      - include_vars: "{{ item }}"
        with_first_found: ["{{ v_flavor | lower }}.yml", other.yml]
