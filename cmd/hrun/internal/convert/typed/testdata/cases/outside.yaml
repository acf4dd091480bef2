# A file of the project outranks the role's.
files:
  vars/Linux.yml: "{o_name: role}"
states:
  overridden: "mkdir -p ../override; echo '{o_name: project}' > ../override/Linux.yml"
cases:
  first:
    partly: sets variables
    tasks:
      - include_vars: "{{ item }}"
        with_first_found:
          - {files: ["{{ ansible_system }}.yml"], paths: ["{{ inventory_dir }}/override", "{{ role_path }}/vars"]}
      - shell: echo {{ o_name }} >{{ root }}/f
