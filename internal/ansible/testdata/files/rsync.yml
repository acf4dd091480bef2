# test: hardened
# test: current
# test: alone
# test: installed rsync
- name: synchronize over SSH, as each user
  hosts: all
  gather_facts: false
  tasks:
    - name: prepare
      become: true
      shell: |
        set -e; umask 022
        echo 'Defaults:ops !requiretty' >/etc/sudoers.d/rsync
        cd {{ dir }}; mkdir -p src/cache /srv/out/filtered/uploads; chmod 777 /srv/out
        printf -- '- /uploads\n- .env\n' >src/.rsync-filter
        echo development >src/.env; echo app >src/app; echo x >src/cache/x; chown daemon: src/app
        cd /srv; echo production >out/filtered/.env; touch out/filtered/uploads/1.jpg out/filtered/old
    - name: with become
      become: true
      ansible.posix.synchronize: {src: "{{ dir }}/src/", dest: /srv/out/filtered, delete: true}
    - name: again
      become: true
      ansible.posix.synchronize: {src: "{{ dir }}/src/", dest: /srv/out/filtered, delete: true}
    - name: as the login user
      ansible.posix.synchronize: {src: "{{ dir }}/src/", dest: /srv/out/login, archive: false, recursive: true}
      register: listed
    - name: what rsync has listed
      debug: {var: listed.stdout_lines}
    - name: as another user
      become: true
      become_user: ann
      ansible.posix.synchronize: {src: "{{ dir }}/src/", dest: /srv/out/other, rsync_opts: [--exclude, cache]}
    - name: with sudo in rsync_path
      ansible.posix.synchronize: {src: "{{ dir }}/src/", dest: /srv/out/sudo, rsync_path: sudo rsync}
    - name: rsync_path takes the place of become
      become: true
      ansible.posix.synchronize: {src: "{{ dir }}/src/app", dest: /srv/out/unprivileged, rsync_path: /usr/bin/rsync}
    - name: into the home of the login user
      become: true
      ansible.posix.synchronize: {src: "{{ dir }}/src/app", dest: "~/app"}
    - name: pull
      become: true
      ansible.posix.synchronize: {mode: pull, src: "{{ dir }}/src/cache", dest: "{{ dir }}/pulled/"}
    - name: within the host
      become: true
      delegate_to: "{{ inventory_hostname }}"
      ansible.posix.synchronize: {src: "{{ dir }}/src/cache/", dest: /srv/out/within}
    - name: what is there
      become: true
      shell: find /srv/out /home/ops/app -printf '%p %u %m %y\n' | LC_ALL=C sort; cat /srv/out/filtered/.env {{ dir }}/pulled/cache/x
      register: tree
      changed_when: false
    - name: what is there, listed
      debug: {var: tree.stdout_lines}
