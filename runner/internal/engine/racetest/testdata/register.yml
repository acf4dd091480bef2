- lineinfile:
    path: "{{ top }}/hub/{{ item }}"
    line: "{{ inventory_hostname }}"
    create: true
  delegate_to: hub
  notify: restart
