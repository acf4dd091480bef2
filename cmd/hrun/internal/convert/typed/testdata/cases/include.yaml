# What a fact selects is also included by name. The facts are those of Debian on Linux.
files:
  tasks/Debian.yml: "- shell: echo Debian >>{{ root }}/f"
  tasks/Linux.yml: "- shell: echo Linux >>{{ root }}/f"
  tasks/Darwin.yml: "- include_tasks: Linux.yml"
  tasks/default.yml: "- shell: echo default >>{{ root }}/f"
states:
  plain: "true"
cases:
  named_by_a_sibling:
    tasks:
      - include_tasks: "{{ item }}"
        with_first_found: ["{{ ansible_system }}.yml", default.yml]
  named_by_main:
    tasks:
      - {include_tasks: Debian.yml, when: ansible_distribution == 'Kali'}
      - include_tasks: "{{ item }}"
        with_first_found: ["{{ ansible_os_family }}.yml", default.yml]
