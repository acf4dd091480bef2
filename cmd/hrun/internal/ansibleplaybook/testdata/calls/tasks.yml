- name: Tasks
  hosts: web:gone
  gather_facts: false
  vars: {color: red}
  roles: [{role: r, tags: [x]}]
  pre_tasks:
    - name: Connect {{ color }}
      raw: printf connected
  tasks:
    - name: Loop
      assert: {that: item != 3, quiet: true}
      loop: [1, 2, 3]
      when: item != size
      ignore_errors: true
    - name: Retry
      raw: printf again
      register: tried
      until: tried.attempts | default(0) > 5
      retries: 1
      delay: 0
      ignore_errors: true
    - name: Copy
      copy: {content: "new\n", dest: "{{ playbook_dir }}/{{ inventory_hostname }}.txt"}
      notify: [First]
    - meta: flush_handlers
    - meta: end_host
      when: false
    - include_tasks: included.yml
      loop: [one, two]
    - include_role: {name: r, tasks_from: other}
      when: size == 1
    - block:
        - name: Fail
          fail: {msg: broken}
          when: size == 2
      rescue:
        - name: Rescue
          debug: {msg: rescued}
          changed_when: true
          notify: topic
    - name: Hidden
      raw: printf hidden
      no_log: true
    - name: Once
      set_stats: {data: {answer: 42}}
      run_once: true
      delegate_to: b
  handlers:
    - name: First
      debug: {msg: first}
      changed_when: true
      notify: Second
    - name: Second
      debug: {msg: second}
      listen: topic
