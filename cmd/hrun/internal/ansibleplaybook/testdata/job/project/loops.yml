- name: Loops and handlers
  hosts: all
  gather_facts: false
  tasks:
    - {name: Reach the host, ping: {}}
    - {name: Create the directory, file: {path: "{{ out }}", state: directory, mode: "0755"}}
    - name: Write the files
      copy: {dest: "{{ out }}/{{ item }}", content: "{{ item }}\n", mode: "0644"}
      loop: [one, two, three]
      when: item != 'two'
      notify: Count the files
    - name: Write one again
      ansible.builtin.copy: {dest: "{{ out }}/one", content: "one\n", mode: "0644"}
      notify: Not notified
    - {name: "Edit on {{ groups.web | length }} hosts", lineinfile: {path: "{{ out }}/one", line: more}, diff: true, notify: files}
    - {name: Run commands, command: "echo {{ item }}", with_items: [1, 2], register: echoed}
    - {debug: {msg: "{{ echoed.results | map(attribute='stdout') | list }}"}}
    - {name: No items, debug: {}, loop: []}
    - {name: Only on one host, debug: {var: inventory_hostname}, when: inventory_hostname == 'a'}
    - {name: Hidden, command: "echo {{ item }}", loop: [hidden], no_log: true}
    - {name: Count the hosts, set_stats: {data: {hosts: 1, names: [web], nested: {by: {one: 1}}}}}
    - {name: Add to that, set_stats: {data: {hosts: text, nested: {by: {other: 2}}}}, run_once: true}
    - {name: Not an artifact, set_stats: {data: {own: 1}, per_host: true}}
  handlers:
    - {name: Not notified, debug: {}}
    - {name: Count the files, shell: "ls {{ out }} | wc -l", listen: files, notify: Report}
    - {name: Report, debug: {msg: counted}}
