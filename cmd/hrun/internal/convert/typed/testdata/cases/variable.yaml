defaults:
  v_name: "{{ v_default }}"
  v_path: "{{ root }}/{{ v_name }}.conf"
  v_needs: "{{ v_given }}!"
  v_table: {a: 1, 2: b}
files:
  vars/main.yml: "{v_default: main, v_any: {1: main}}"
  vars/Linux.yml: "{v_default: linux, v_any: {1: linux}, v_version: '1', v_dir: 'dir{{ v_version }}'}"
  templates/t.j2: "{{ v_name }} {{ v_table }} {{ v_any }}"
states:
  plain: "true"
  given: "mkdir -p ../host_vars; echo '{v_name: \"{{ v_default }}-x\", v_given: g, v_table: [], v_asked: {a: 1}}' > ../host_vars/given.yml"
cases:
  derived:
    partly: v_path is only known
    tasks:
      - copy: {content: a, dest: "{{ v_path }}", mode: "0644"}
      - include_vars: "{{ ansible_system }}.yml"
      - copy: {content: b, dest: "{{ v_path }}", mode: "0644"}
      - set_fact: {v_default: set}
      - template: {src: t.j2, dest: "{{ v_path }}", mode: "0644"}
  derived_from_new:
    partly: v_needs is only known
    tasks:
      - shell: echo {{ v_needs | default('none') }} >>{{ root }}/f
      - set_fact: {v_given: set}
      - shell: echo {{ v_needs }} >>{{ root }}/f
  given_input:
    states: [given]
    tasks:
      - shell: echo {{ v_needs }} >>{{ root }}/f
  untyped:
    partly: v_name is only known
    tasks:
      - template: {src: t.j2, dest: "{{ root }}/before", mode: "0644"}
      - set_fact: {v_table: {3: c}}
      - include_vars: Linux.yml
      - template: {src: t.j2, dest: "{{ root }}/after", mode: "0644"}
  asked:
    tasks:
      - command: touch {{ root }}/f
        when: v_asked is defined
  local_in_jinja:
    partly: variables of its own
    tasks:
      - template: {src: t.j2, dest: "{{ root }}/f", mode: "0644"}
        vars: {v_any: "{{ inner | reverse | list }}", inner: "{{ range(3) | list }}"}
