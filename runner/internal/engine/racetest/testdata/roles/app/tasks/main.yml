- template:
    src: app.j2
    dest: "{{ dir }}/app"
  notify: announce
