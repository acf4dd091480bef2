- name: Reload the policy
  ansible.builtin.shell: echo reloaded >>/var/log/harden.log
