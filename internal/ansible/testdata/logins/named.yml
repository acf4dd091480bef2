# test: hardened
# test: current
# test: alone
- name: the files that a login reads name others
  hosts: all
  gather_facts: false
  remote_user: root
  tasks:
    - name: prepare
      shell: |
        set -e
        mkdir -m 755 /etc/site /etc/site/rules /etc/site/shell.d
        echo '@include sudoers.local' >>/etc/sudoers
        printf '#includedir /etc/site/rules\n@include "/etc/site/for %%h"\n' >/etc/sudoers.local
        echo 'Defaults env_file = "/etc/site/sudo.env", logfile=/var/log/sudo.log' >"/etc/site/for $(uname -n)"
        echo 'session required pam_env.so envfile=/etc/site/pam.env conffile=/etc/site/pam.conf' >>/etc/pam.d/sudo
        echo 'session required pam_limits.so conf=/etc/site/limits' >>/etc/pam.d/sudo
        sed -i '1i . /etc/site/bashrc' ~ops/.bashrc
        cat >/etc/site/bashrc <<'END'
        for file in /etc/site/shell.d/*.sh; do [ ! -r "$file" ] || . "$file"; done
        export SITE=/etc/site TOKEN=$(cat /etc/site/token)
        source "${SITE}/nested"
        if [ -d "$HOME/bin" ]; then export BIN=found; fi
        END
        cd /etc/site && touch sudo.env pam.env pam.conf limits token nested && chmod a+r *

- name: each change shows in the next task
  hosts: all
  gather_facts: false
  vars:
    look: echo $(umask) $(ulimit -Sn) $SUDO $PAM $CONF $PART $TOKEN $NESTED $BIN
  tasks:
    - name: as root
      become: true
      shell: "{{ look }}; {{ item }}"
      loop:
        - echo SUDO=sudo >/etc/site/sudo.env
        - echo PAM=pam >/etc/site/pam.env
        - echo CONF DEFAULT=conf >/etc/site/pam.conf
        - echo root soft nofile 555 >/etc/site/limits
        - echo Defaults umask=0067 >/etc/site/rules/new
        - echo Defaults umask=0077 >>/etc/sudoers.local
        - echo Defaults umask=0037 | tee -a /etc/site/for\ * >/dev/null; sed -i '$d' /etc/sudoers.local
        - chown -R ops /etc/site/shell.d /etc/site/token /etc/site/nested
      register: root
    - name: as the login
      shell: "{{ look }}; {{ item }}"
      loop:
        - echo export PART=part >/etc/site/shell.d/new.sh
        - echo token >/etc/site/token
        - echo export NESTED=nested >/etc/site/nested
        - mkdir ~/bin
        - ":"
      register: login
    - {name: seen, debug: {msg: "{{ item.stdout }}"}, loop: "{{ root.results + login.results }}"}
