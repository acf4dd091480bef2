- name: Configure
  template: {src: web.conf.j2, dest: "{{ out }}/web.conf", mode: "0644"}
  notify: Reload
