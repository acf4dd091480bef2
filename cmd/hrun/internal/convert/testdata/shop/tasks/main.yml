- name: Load the variables of the system
  include_vars: "{{ ansible_os_family }}.yml"

- name: Choose the packages
  set_fact:
    shop_packages: "{{ __shop_packages | list }}"
  when: shop_packages is not defined

- name: Check the workers
  assert:
    that: [shop_workers is number, shop_workers > 0]
    fail_msg: The shop needs a worker.

- name: Install the shop
  package:
    name: "{{ shop_packages }}"

- import_tasks: configure.yml
  tags: [config]

- name: Look for the database
  stat:
    path: "{{ shop_home }}/db"
  register: database

- name: Create the database
  command: shop init
  become: true
  become_user: "{{ shop_user }}"
  when: not database.stat.exists

- name: Open the port
  community.general.ufw: {rule: allow, port: "8080"}
  when: shop_enabled
