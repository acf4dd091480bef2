- name: Failures
  hosts: all
  gather_facts: false
  tasks:
    - {name: Tolerate an absent host, ping: {}, ignore_unreachable: true}
    - {name: Require the host, command: "true", changed_when: "inventory_hostname == 'a'", notify: Finish}
    - block:
        - {name: Fail on one host, shell: "echo no >&2; exit 3", when: inventory_hostname == 'a'}
        - {name: Go on elsewhere, debug: {msg: went on}}
      rescue:
        - {name: Rescue, debug: {msg: "{{ ansible_failed_task.name }}: {{ ansible_failed_result.rc }}"}}
      always:
        - {name: Always, set_stats: {data: {cleaned: 1}}}
    - {name: Ignore an item, assert: {that: item == 1}, loop: [1, 2], ignore_errors: true}
    - {name: Retry, command: "false", register: tried, until: tried.rc == 0, retries: 2, delay: 0, ignore_errors: true}
    - {name: Fail in secret, fail: {msg: hidden}, no_log: true, ignore_errors: true}
    - {name: Fail for good, fail: {msg: broken}, when: inventory_hostname == 'b'}
  handlers:
    - {name: Finish, debug: {msg: finished}}

- name: The last host fails
  hosts: web
  gather_facts: false
  tasks:
    - {name: Use an undefined variable, debug: {msg: "{{ undefined_name }}"}}
    - {name: Not reached, debug: {}}
