machine: cat /etc/passwd /etc/group; cut -d':' -f1,2 /etc/shadow; find /home /opt/app -printf '%p %M %u:%g\n' 2>/dev/null | sort
defaults:
  teams: [adm, sudo, adm]
  add: true
  login: /bin/bash
  wanted: present
  blank: ""
  users: [{name: app, password: $6$salt$hash, renew: on_create}, {name: ben, comment: Ben, uid: 1200, locked: true}, {name: cara, state: absent}]
states:
  none: "true"
  group: groupadd app
  shared: sed -i s/yes/no/ /etc/login.defs
  user: useradd -M -G users -c Old app
cases:
  plain:
    tasks: [user: {name: app}]
  full:
    tasks:
      - group: {name: app, gid: 400, system: true}
      - user: {name: app, group: app, groups: "{{ teams }}", home: /opt/app, shell: "{{ login }}", comment: New, uid: 400}
  append:
    tasks: [user: {name: app, groups: [adm], append: "{{ add }}", system: true, create_home: false}, group: {name: ops, state: "{{ wanted }}"}]
  absent:
    tasks: [user: {name: app, state: absent, remove: true}, group: {name: app, state: absent}]
  comment:
    tasks: [user: {name: app, comment: "{{ blank }}", home: /opt/app, move_home: true}]
  listed:
    tasks:
      - user:
          name: "{{ item.name }}"
          comment: "{{ item.comment | default(omit) }}"
          uid: "{{ item.uid | default(omit) }}"
          password: "{{ item.password | default(omit) }}"
          update_password: "{{ item.renew | default('always') }}"
          password_lock: "{{ item.locked | default(omit) }}"
          state: "{{ item.state | default('present') }}"
        loop: "{{ users }}"
  key:
    tasks: [user: {name: app, generate_ssh_key: "{{ add }}", ssh_key_type: ed25519, groups: "", password: "!"}]
    states: [none]
  salted:
    tasks: [user: {name: app, password: "{{ login | password_hash('sha512') }}"}]
    stays: password
