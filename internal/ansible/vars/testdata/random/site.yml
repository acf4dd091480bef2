- hosts: localhost
  gather_facts: false
  vars_files: [variables.yml]
  tasks:
    - evaluate: {src: "{{ work }}/templates.json", dest: "{{ work }}/answers.json"}
