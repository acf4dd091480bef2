- name: Web servers
  hosts: web
  become: true
  serial: [1, 50%]
  vars:
    greeting: Welcome
  roles: [motd]
  tasks:
    - name: Write the banner
      copy: {content: "{{ greeting }} to {{ inventory_hostname }}\n", dest: /etc/issue.net, mode: "0644"}
      notify: Reload sshd
    - name: Read the release
      command: cat /etc/debian_version
      register: release
      changed_when: false
  handlers:
    - name: Reload sshd
      service: {name: ssh, state: reloaded}

- hosts: db
  tasks:
    - debug: {msg: "{{ hostvars[groups.web[0]].release.stdout }}"}
