# Each host writes below its own directory. The hosts of a play append to the files of "hub" together.
- name: Prepare
  hosts: web
  gather_subset: ['!all', '!min', platform]
  tasks:
    - set_fact:
        leader: "{{ inventory_hostname }}"
      run_once: true
    - set_fact:
        port: "{{ 8000 + number }}"
    - add_host:
        name: added
        groups: extra
        ansible_connection: local
        hrun_state: "{{ top }}/state/added"
      changed_when: false

- name: Share
  hosts: web
  strategy: STRATEGY
  gather_facts: false
  tasks:
    - group_by:
        key: "parity_{{ number % 2 }}"
      changed_when: false
    - set_fact:
        "seen_{{ inventory_hostname }}": "{{ port }}"
      delegate_to: hub
      delegate_facts: true
    - copy:
        dest: "{{ dir }}/peers"
        content: "{{ leader }}:{{ groups.web | map('extract', hostvars, 'port') | join(',') }}"
      notify: restart
    - include_tasks: register.yml
      loop: [http, https]
    - include_role:
        name: app
    - block:
        - fail:
          when: number == 2
      rescue:
        - lineinfile: {path: "{{ top }}/hub/rescued", line: "{{ inventory_hostname }}", create: true}
          delegate_to: hub
  handlers:
    - name: restart
      shell: echo restarted >> {{ dir | quote }}/log

- name: Visit
  hosts: web
  strategy: STRATEGY
  gather_facts: false
  tasks:
    - name: Write to a host that is itself at work
      copy:
        dest: "{{ top }}/{{ neighbor }}/visitor"
        content: "{{ inventory_hostname }}"
      delegate_to: "{{ neighbor }}"
      register: visit
    - assert:
        that: hostvars[neighbor].ansible_facts.system == ansible_facts.system

- name: Roll
  hosts: web
  serial: 2
  gather_facts: false
  tasks:
    - lineinfile: {path: "{{ top }}/hub/batches", line: "{{ ansible_play_batch | join('+') }}", create: true}
      run_once: true
      delegate_to: hub

- name: Collect
  hosts: extra:parity_0
  strategy: STRATEGY
  gather_facts: false
  tasks:
    - copy:
        dest: "{{ dir }}/collected"
        content: "{% for name in groups.parity_1 | sort %}{{ name }}={{ hostvars.hub['seen_' + name] }};{% endfor %}"
