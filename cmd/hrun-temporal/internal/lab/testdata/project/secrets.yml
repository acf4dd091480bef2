- hosts: all
  gather_facts: false
  vars_files: [vault.yml]
  tasks:
    - name: print the token
      command: cat /run/token
      register: token
    - name: write the secrets
      copy:
        dest: /srv/secrets
        content: "{{ vaulted }} {{ given }} {{ hostvars.s2.token.stdout }}"
