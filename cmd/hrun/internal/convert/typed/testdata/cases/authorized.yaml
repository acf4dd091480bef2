defaults:
  key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGUFRSnZLkR7SrZt+9eRxYVpAXNJFTgOyIpUuqnNdzeE anna
  wanted: absent
states:
  none: "true"
  other: mkdir ssh; echo 'ssh-rsa AAAA ben' >ssh/keys
  same: mkdir ssh; echo 'no-pty ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGUFRSnZLkR7SrZt+9eRxYVpAXNJFTgOyIpUuqnNdzeE anna' >ssh/keys
cases:
  plain:
    tasks: [authorized_key: {user: daemon, key: "{{ key }}", path: "{{ root }}/ssh/keys"}]
  options:
    tasks: [authorized_key: {user: daemon, key: "{{ key }}", path: "{{ root }}/ssh/keys", key_options: no-pty, exclusive: true, manage_dir: false}]
  absent:
    tasks: [authorized_key: {user: daemon, key: "{{ key }}", path: "{{ root }}/ssh/keys", state: "{{ wanted }}"}]
  comment:
    tasks:
      - authorized_key: {user: daemon, key: "{{ key }}", path: "{{ root }}/ssh/keys", comment: "{{ item.note | default(omit) }}"}
        loop: [{}, {note: laptop}]
  blank:
    tasks: [authorized_key: {user: daemon, key: "{{ key }}", comment: ""}]
    stays: comment is empty
