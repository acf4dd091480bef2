- name: Restart the shop
  service: {name: "{{ shop_unit }}", state: restarted}
  when: shop_enabled | bool
