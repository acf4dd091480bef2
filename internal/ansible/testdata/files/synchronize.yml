# test: needs root rsync
# test: local
# test: current
- hosts: all
  gather_facts: false
  tasks:
    - name: prepare
      shell: |
        cd {{ dir }}
        umask 022; mkdir -p src/sub src/.git src/empty out/purged/old out/purged/mixed out/elsewhere; echo one >src/one; chmod 640 src/one; chown 1:4711 src/one
        echo two >src/sub/two; chmod 750 src/sub; echo x >src/.git/x; echo log >src/sub/a.log; ln -s one src/link
        touch out/purged/old/x out/purged/extra out/purged/mixed/kept.log out/elsewhere/mine; ln -s ../elsewhere out/purged/sub
    - name: a directory
      ansible.posix.synchronize: {src: "{{ dir }}/src", dest: "{{ dir }}/out/with"}
    - name: again
      ansible.posix.synchronize: {src: "{{ dir }}/src", dest: "{{ dir }}/out/with"}
    - name: its contents, and nothing else
      ansible.posix.synchronize: {src: "{{ dir }}/src/", dest: "{{ dir }}/out/purged", delete: true, rsync_opts: [--exclude=.git/, "--exclude=*.log"]}
    - name: without owners and modes
      ansible.posix.synchronize: {src: "{{ dir }}/src/", dest: "{{ dir }}/out/plain", archive: false, recursive: true, copy_links: true, rsync_opts: [--exclude=/sub]}
    - name: with others
      ansible.posix.synchronize: {src: "{{ dir }}/src/sub/", dest: "{{ dir }}/out/given", rsync_opts: ["--chmod=D700,F604", "--chown=daemon:daemon"]}
    - name: a file under another name
      ansible.posix.synchronize: {src: "{{ dir }}/src/one", dest: "{{ dir }}/out/renamed"}
    - name: the file again
      ansible.posix.synchronize: {src: "{{ dir }}/src/one", dest: "{{ dir }}/out/renamed"}
    - name: a file into a directory
      ansible.posix.synchronize: {src: "{{ dir }}/src/one", dest: "{{ dir }}/out/into/"}
    - name: pull
      ansible.posix.synchronize: {mode: pull, src: "{{ dir }}/src/sub", dest: "{{ dir }}/out/pulled"}
    - name: pull again
      ansible.posix.synchronize: {mode: pull, src: "{{ dir }}/src/sub", dest: "{{ dir }}/out/pulled"}
    - name: what is there
      shell: >-
        cd {{ dir }}/out && find . -mindepth 1 ! -name '*~' | LC_ALL=C sort | while IFS= read -r n; do
        printf '%s %s %s ' "$n" "$(stat -c '%A %u:%g' "$n")" "$(readlink "$n")";
        if [ -f "$n" ] && [ ! -L "$n" ]; then printf '%s ' "$(stat -c %h "$n")"; head -c 60 "$n" | od -An -c | tr -d ' \n'; fi; echo; done
      register: tree
      changed_when: false
    - name: what is there, listed
      debug: {msg: "{{ tree.stdout | replace(dir, 'DIR') }}"}
