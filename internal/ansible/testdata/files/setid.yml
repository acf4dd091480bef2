# test: container
# test: current
# test: soak
# Each file starts as 6755 and daemon's. A new owner or group must not inherit those bits.
# They are on the file system of the home, since Ansible loses the bits of a file that it moves to another.
- hosts: all
  gather_facts: false
  tasks:
    - name: prepare
      shell: |
        mkdir /srv/setid && cd /srv/setid || exit
        mkdir parts src tree && echo new >parts/a && echo new >plain && echo new >src/tool && chmod 4755 src/tool
        for name in copy owner group symbolic numeric kept same backup line block replace ini assemble remote given url url-kept \
          key.pub file
        do echo old >$name && chown daemon:daemon $name && chmod 6755 $name
        done
    - copy: {content: new, dest: /srv/setid/copy, owner: root, group: root}
    - copy: {content: new, dest: /srv/setid/owner, owner: "0"}
    - copy: {content: new, dest: /srv/setid/group, group: root}
    - copy: {content: new, dest: /srv/setid/symbolic, owner: root, mode: o-x}
    - copy: {content: new, dest: /srv/setid/numeric, owner: root, mode: "4755"}
    - copy: {content: new, dest: /srv/setid/kept, owner: daemon, group: "1"}
    - copy: {content: "old\n", dest: /srv/setid/same, owner: root}
    - {copy: {content: new, dest: /srv/setid/backup, backup: true}, register: r}
    - command: mv {{ r.backup_file }} /srv/setid/backup.old
    - lineinfile: {line: new, path: /srv/setid/line, owner: root}
    - blockinfile: {block: new, path: /srv/setid/block, owner: root}
    - replace: {regexp: old, replace: new, path: /srv/setid/replace, owner: root}
    - ini_file: {section: a, option: b, value: c, path: /srv/setid/ini, owner: root}
    - assemble: {src: /srv/setid/parts, dest: /srv/setid/assemble, owner: root}
    - copy: {src: /srv/setid/src/tool, dest: /srv/setid/remote, remote_src: true, owner: root}
    - copy: {src: /srv/setid/src/tool, dest: /srv/setid/given, remote_src: true, owner: bin}
    - copy: {src: /srv/setid/src/, dest: /srv/setid/tree, remote_src: true, owner: bin}
    - get_url: {url: "file:///srv/setid/plain", dest: /srv/setid/url, force: true, owner: root}
    - get_url: {url: "file:///srv/setid/plain", dest: /srv/setid/url-kept, force: true, owner: daemon, group: "1"}
    - openssh_keypair: {path: /srv/setid/key, type: ed25519, backend: opensshbin, owner: root}
    - file: {path: /srv/setid/file, group: root, mode: u+x}
    - {name: show, shell: "find . -type f -perm -100 -printf '%P %m %u:%g\\n' | LC_ALL=C sort", args: {chdir: /srv/setid}, register: r}
    - debug: {msg: "{{ r.stdout }}"}
