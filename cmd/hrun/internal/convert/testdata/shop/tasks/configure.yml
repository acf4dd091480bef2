- name: Create the directories
  file: {path: "{{ item }}", state: directory, mode: "0750"}
  loop: ["{{ shop_config_dir }}", "{{ shop_log_dir }}"]

- name: Write the configuration
  template: {src: shop.ini.j2, dest: "{{ shop_config_dir }}/shop.ini", mode: "{{ shop_config_mode }}"}
  register: configuration
  notify: Restart the shop

- name: Drop the cache
  file: {path: "{{ shop_home }}/cache", state: absent}
  when: configuration is changed

- name: Write the sites
  copy:
    src: site.conf
    dest: "{{ shop_config_dir }}/{{ item.name | regex_replace('[^a-z]', '_') }}.conf"
    mode: "0644"
  loop: "{{ shop_sites }}"
  when: item.state | default('present') == 'present'
  notify: Restart the shop
