# test: hardened
# test: current
# test: installed cron git locales rsync
# test: alone
# test: soak
- name: the site has programs of its own, and speaks German
  hosts: all
  gather_facts: false
  remote_user: root
  tasks:
    - name: prepare
      shell: |
        set -e
        localedef -i de_DE -f UTF-8 de_DE.UTF-8
        mkdir -p -m 755 /opt/site /opt/site/bin /srv/tree && touch /srv/tree/file /srv/used && chmod 666 /srv/used
        git init -q /srv/origin
        git -C /srv/origin -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m first
        tar -C /srv -cf /srv/tree.tar tree
        printf '[Service]\nExecStart=/bin/sleep 600\n' >/etc/systemd/system/idle.service
        wrap() { # a program, and the pattern for the arguments with which it changes something
          real=$(PATH=/usr/sbin:/usr/bin command -v $1)
          for dir in /opt/site/bin /usr/local/bin; do
            cat >$dir/$1 <<END
        #!/bin/sh
        case " \$* " in $2) echo "\$0 PATH=\$PATH LC_ALL=\${LC_ALL-} LANGUAGE=\${LANGUAGE-}" >>/srv/used ;; esac
        exec $real "\$@"
        END
            chmod 755 $dir/$1
          done
        }
        for name in groupadd useradd usermod userdel umount; do wrap $name '*'; done
        wrap crontab '" - " | " /"*'
        wrap git '*" clone "*'
        wrap mount '*" tmpfs "*'
        wrap ssh-keygen '*" -t "*'
        wrap systemctl '*" start "*'
        wrap tar '*" -x "* | *" --extract "*'
        printf '#!/bin/sh\necho excluded >>/srv/used\n' >/usr/local/bin/ufw
        for name in cat cp mktemp sed sha256sum stat; do printf '#!/bin/sh\nexit 9\n' >/opt/site/bin/$name; done
        chmod 755 /opt/site/bin/* /usr/local/bin/ufw
        echo 'Defaults secure_path=/opt/site/bin:/usr/sbin:/usr/bin' >/etc/sudoers.d/site
        echo 'Defaults:ann !env_reset' >>/etc/sudoers.d/site
        printf 'LC_ALL=de_DE.UTF-8\nLANGUAGE=de\n' >/etc/default/locale

- name: modules start them
  hosts: all
  gather_facts: false
  become: true
  tasks:
    - {name: group, group: {name: team}}
    - {name: user, user: {name: app}}
    - {name: its shell, user: {name: app, shell: /bin/bash}}
    - {name: remove it, user: {name: app, state: absent}}
    - {name: cron, cron: {name: job, job: "true"}}
    - {name: git, git: {repo: /srv/origin, dest: /srv/clone}}
    - {name: unarchive, unarchive: {src: /srv/tree.tar, dest: /opt, remote_src: true}}
    - {name: systemd, systemd: {name: idle, state: started}}
    - {name: key, community.crypto.openssh_keypair: {path: /srv/key, type: ed25519, backend: opensshbin}}
    - {name: mount, ansible.posix.mount: {path: /mnt/small, src: tmpfs, fstype: tmpfs, state: ephemeral}}
    - {name: unmount, ansible.posix.mount: {path: /mnt/small, state: unmounted}}
    - {name: a PATH of its own, group: {name: other}, environment: {PATH: /usr/local/bin}}
    - {name: a program outside the PATH, community.general.ufw: {state: disabled}, ignore_errors: true}
    - {name: copy needs none of the broken tools, copy: {content: x, dest: /srv/copied}}
    - {name: a command gets them, command: stat /, register: broken, failed_when: broken.rc != 9}
    - {name: the log, slurp: {src: /srv/used}, register: used}
    - {name: used, debug: {msg: "{{ item }}"}, loop: "{{ (used.content | b64decode).splitlines() | unique }}"}

- name: tasks get nothing of what sudo needs
  hosts: all
  gather_facts: false
  remote_user: ann
  become: true
  tasks:
    - name: look
      shell: echo "$LC_ALL $LANGUAGE $SHELL $(env | grep -c '^hrun_')"
      vars: {ansible_become_password: ann-word}
      register: seen
    - {name: seen, debug: {var: seen.stdout}}
    - name: rsync_path runs in the login shell
      ansible.posix.synchronize: {src: /etc/hostname, dest: /home/ann/, rsync_path: "source /etc/profile && mkdir -p ~/d/{x,y} && rsync", archive: false}
      become: false
    - {name: list, command: ls d, become: false, register: made}
    - {name: made, debug: {var: made.stdout_lines}}
