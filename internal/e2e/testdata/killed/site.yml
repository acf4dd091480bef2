# Chained files, a module in Python and delegated commands, all of which depend on the version.
- hosts: nodes
  gather_facts: false
  tasks:
    - file: {path: /srv/killed, state: directory}
    - copy: {dest: /srv/killed/first, content: "{{ version }}\n"}
    - copy: {dest: "/srv/killed/{{ item }}", content: "{{ version }}\n"}
      loop: "{{ range(20) | list }}"
      notify: load
    - lineinfile: {path: /srv/killed/last, regexp: ^\d+$, line: "{{ version }}", create: true}
      notify: load
    - stamp: {path: "/srv/stamp{{ item }}", text: "{{ version }}"}
      loop: [1, 2, 3]
    - shell: sleep 0.2; echo {{ version }} >/srv/told-{{ inventory_hostname }}
      delegate_to: node01
  handlers:
    - name: load
      shell: sort /srv/killed/* | uniq -c >/srv/loaded
