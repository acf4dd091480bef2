- name: In a role
  debug: {msg: role}
  changed_when: true
  notify: Of the role
- debug: {msg: unnamed}
