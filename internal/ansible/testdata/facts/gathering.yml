# test: needs ip
# test: check
- hosts: all
  tasks:
    - name: asks the host
      shell: uname -m; uname -r; id -un; . /etc/os-release; echo "$VERSION_CODENAME"
      register: host
      changed_when: false
      check_mode: false
    - assert:
        that:
          - host.stdout_lines == [ansible_machine, ansible_facts.kernel, ansible_user_id, ansible_distribution_release]
          - ansible_lo.ipv4.address == '127.0.0.1' and 'lo' in ansible_interfaces
          - ansible_memtotal_mb is integer and ansible_distribution_major_version is string
          - ansible_date_time.iso8601 is match('\d{4}-\d\d-\d\dT')
          - ansible_facts.ansible_local is mapping and module_setup
    - setup: {filter: "system", gather_subset: min}
      register: few
    - debug: {msg: "{{ few.ansible_facts.ansible_system }} {{ few.ansible_facts.ansible_kernel is defined }}"}
    - setup: {gather_subset: nosuch}
      ignore_errors: true
    - getent: {database: passwd, key: root}
    - getent: {database: group, key: no-such-group, fail_key: false}
    - debug: {msg: "{{ getent_passwd.root[1:3] + [ansible_facts.getent_group] }}"}
    - getent: {database: group, key: no-such-group}
      ignore_errors: true
    - getent: {database: nosuch}
      ignore_errors: true
    - ping: {data: hello}
      register: pinged
    - debug: {var: pinged.ping}
    - meta: clear_facts
    - assert: {that: ansible_kernel is undefined}
