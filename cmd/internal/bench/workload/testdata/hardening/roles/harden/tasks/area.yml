# Fifteen tasks, with the mix of a benchmark's section: settings, permissions, and audits that decide later tasks.
- name: "{{ area }} | Directory"
  ansible.builtin.file:
    path: "{{ harden_root }}/{{ area }}"
    state: directory
    owner: root
    mode: "0750"

- name: "{{ area }} | Restrictions"
  ansible.builtin.copy:
    dest: "{{ harden_root }}/{{ area }}/deny"
    content: "install {{ area }} /bin/false\n"
    mode: "0600"

- name: "{{ area }} | Audit rules"
  ansible.builtin.template:
    src: rules.j2
    dest: "{{ harden_root }}/{{ area }}/rules"
    mode: "0640"
  notify: Reload the policy

- name: "{{ area }} | Expiry"
  ansible.builtin.lineinfile:
    path: "{{ harden_root }}/{{ area }}/settings"
    regexp: ^MAX_DAYS
    line: MAX_DAYS {{ harden_max_days }}
    create: true
    mode: "0644"
  when: "'1.1' not in harden_skip"

- name: "{{ area }} | Umask"
  ansible.builtin.lineinfile:
    path: "{{ harden_root }}/{{ area }}/settings"
    regexp: ^UMASK
    line: UMASK 027
  when: "'1.2' not in harden_skip"

- name: "{{ area }} | No empty passwords"
  ansible.builtin.replace:
    path: "{{ harden_root }}/{{ area }}/settings"
    regexp: \bnullok\b
    replace: ""

- name: "{{ area }} | Limits"
  ansible.builtin.blockinfile:
    path: "{{ harden_root }}/{{ area }}/limits"
    block: |
      * hard core 0
      * hard maxlogins 10
    create: true
    mode: "0644"

- name: "{{ area }} | Look for the settings"
  ansible.builtin.stat:
    path: "{{ harden_root }}/{{ area }}/settings"
  register: settings

- name: "{{ area }} | Owner of the settings"
  ansible.builtin.file:
    path: "{{ settings.stat.path }}"
    owner: root
    group: root
  when: settings.stat.exists

- name: "{{ area }} | Audit world-writable files"
  ansible.builtin.command: find {{ harden_root }}/{{ area }} -type f -perm -0002
  register: writable
  changed_when: false
  check_mode: false

- name: "{{ area }} | Fix world-writable files"
  ansible.builtin.file:
    path: "{{ item }}"
    mode: o-w
  loop: "{{ writable.stdout_lines }}"

- name: "{{ area }} | Audit legacy entries"
  ansible.builtin.shell: grep -c '^+' {{ harden_root }}/{{ area }}/settings
  register: legacy
  changed_when: false
  failed_when: legacy.rc > 1
  check_mode: false

- name: "{{ area }} | Warn of legacy entries"
  ansible.builtin.debug:
    msg: "{{ legacy.stdout }} legacy entries"
  when: legacy.rc == 0

- name: "{{ area }} | No trust files"
  ansible.builtin.file:
    path: "{{ harden_root }}/{{ area }}/hosts.equiv"
    state: absent

- name: "{{ area }} | Lock down at level 2"
  ansible.builtin.file:
    path: "{{ harden_root }}/{{ area }}/limits"
    mode: "0400"
  when: harden_level > 1
