- name: Of the role
  debug: {msg: handled}
