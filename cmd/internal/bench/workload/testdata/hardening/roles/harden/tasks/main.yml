- name: Check the system
  ansible.builtin.assert:
    that: ansible_facts.system == 'Linux'
    quiet: true

- name: Read the accounts
  ansible.builtin.getent:
    database: passwd

- name: Apply the rules of each area
  ansible.builtin.include_tasks: area.yml
  loop: [audit, banners, boot, cron, devices, filesystems, firewall, kernel, limits, logging, logins, network, shells, time]
  loop_control:
    loop_var: area
