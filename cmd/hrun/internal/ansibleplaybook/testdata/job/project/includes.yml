- name: Includes and roles
  hosts: all
  gather_subset: ["!all", "!min", platform]
  pre_tasks:
    - {name: Create the directory, file: {path: "{{ out }}", state: directory, mode: "0755"}}
  roles: [web]
  tasks:
    - {name: Include a file, include_tasks: included.yml, vars: {item: plain}}
    - {name: Include in a loop, include_tasks: included.yml, loop: [1, 2]}
    - {name: Include on one host, include_tasks: included.yml, vars: {item: b}, when: inventory_hostname == 'b'}
    - meta: flush_handlers
    - {name: Include a role, include_role: {name: web}, vars: {port: 8080}}
    - {import_tasks: included.yml, vars: {item: imported}}
    - {name: Delegate, command: "true", delegate_to: a, changed_when: false}

- name: No hosts
  hosts: nothing
  tasks: [{debug: {}}]

- name: In batches
  hosts: web
  serial: 1
  gather_facts: false
  tasks:
    - {name: Remember, set_fact: {system: "{{ ansible_facts.system }}"}}
    - {name: Name the last host, set_stats: {data: {last: "{{ inventory_hostname }}"}, aggregate: false}}
