# test: container
# test: current
- hosts: all
  gather_facts: false
  tasks:
    - name: Write an init script
      copy:
        dest: /etc/init.d/unloaded-a
        mode: "0755"
        content: |
          #!/bin/sh
          ### BEGIN INIT INFO
          # Provides: unloaded-a
          # Required-Start:
          # Required-Stop:
          # Default-Start: 2 3 4 5
          # Default-Stop: 0 1 6
          ### END INIT INFO
          case $1 in
          start) touch /run/unloaded-a ;;
          stop) rm -f /run/unloaded-a ;;
          esac
    - {name: Start it without enabling it, service: {name: unloaded-a, state: started}, ignore_errors: true}
    - {name: Stop it, service: {name: unloaded-a, state: stopped}}
    - {name: Disable it, systemd: {name: unloaded-a, enabled: false}}
    - {name: Enable and start it, service: {name: unloaded-a, state: started, enabled: true}}
    - {name: Enable and start it again, service: {name: unloaded-a, state: started, enabled: true}}
    - {name: Write another, shell: sed s/unloaded-a/unloaded-b/ unloaded-a >unloaded-b && chmod 755 unloaded-b, args: {chdir: /etc/init.d}}
    - {name: Enable and restart it, systemd: {name: unloaded-b, state: restarted, enabled: true}}
    - {name: Write a third, shell: sed s/unloaded-a/unloaded-c/ unloaded-a >unloaded-c && chmod 755 unloaded-c, args: {chdir: /etc/init.d}}
    - {name: Only enable it, service: {name: unloaded-c, enabled: true}}
    - {name: Look, shell: echo /run/unloaded-* /etc/rc2.d/S*unloaded-*, register: files}
    - {name: The files, debug: {var: files.stdout}}
