- name: In an included role
  debug: {msg: other}
