# test: hardened
# test: current
# test: alone
# test: installed git
- name: nothing of the run is in the way of its tasks
  hosts: all
  gather_facts: false
  tasks:
    - name: prepare
      become: true
      shell: |
        useradd guest && install -d -o guest /home/guest && mount -t tmpfs -o uid=guest,mode=700 home /home/guest
        git init -q -b main /srv/source && git -C /srv/source -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m first
        chown -R guest /srv/source; mkdir -m 1777 /srv/drop
    - {name: back to the login, command: "true"}
    - {name: clone into the empty home, git: {repo: /srv/source, dest: /home/guest}, become: true, become_user: guest, vars: {ansible_remote_tmp: /var/tmp}}
    - {name: unmount the home, command: umount /home/guest, become: true}
    - name: write a large file
      copy: {content: "{{ 'x' * 1200000 }}", dest: /srv/drop/large, mode: "0600"}
      become: true
      become_user: guest
      notify: ring
    - {name: no process is left, command: pgrep -u guest, register: found, failed_when: found.rc != 1}
    - {name: change the ID, user: {name: guest, uid: 4711}, become: true}
    - {name: the new ID, command: id -u, become: true, become_user: guest, register: id}
    - {name: remove the user, user: {name: guest, state: absent}, become: true}
    - {name: a user who is gone, command: id -u, become: true, become_user: guest, ignore_errors: true}
    - {name: the ID, debug: {var: id.stdout}}
  handlers:
    - {name: ring, command: "true"}
