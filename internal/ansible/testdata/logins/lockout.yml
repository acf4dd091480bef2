# test: hardened
# test: current
# test: alone
# test: soak
- name: three wrong passwords lock an account
  hosts: all
  gather_facts: false
  remote_user: root
  tasks:
    - name: prepare
      shell: |
        cat >/etc/pam.d/common-auth <<END
        auth required pam_faillock.so preauth deny=3
        auth [success=1 default=ignore] pam_unix.so nodelay
        auth [default=die] pam_faillock.so authfail deny=3 nodelay
        auth sufficient pam_faillock.so authsucc deny=3
        END
        echo 'Defaults logfile=/var/log/sudo.log, loglinelen=0' >/etc/sudoers.d/log

- name: the password is mistyped
  hosts: all
  gather_facts: false
  remote_user: ann
  vars: {ansible_become_password: ann-wrod}
  tasks:
    - block:
        - {name: as the login, stat: {path: /etc/hostname}}
        - {name: as daemon, stat: {path: /etc/hostname}, become: true, become_user: daemon}
        - {name: as www-data, stat: {path: /etc/hosts}, become: true, become_user: www-data}
        - {name: as backup, stat: {path: /etc/group}, become: true, become_user: backup}
        - {name: as mail, stat: {path: /etc/shells}, become: true, become_user: mail}
        - {name: as nobody, stat: {path: /etc/issue}, become: true, become_user: nobody}
      rescue:
        - {name: the right one still works, command: id -un, become: true, vars: {ansible_become_password: ann-word}}
    - name: the log
      shell: grep -o -w -e www-data -e backup -e mail -e nobody /var/log/sudo.log | sort -u
      remote_user: root
      register: log
    - {name: has no task that was not reached, debug: {var: log.stdout_lines}}
