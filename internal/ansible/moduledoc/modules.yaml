# An example is the block below the module's name, or the text behind it. The params describe
# the values for which the module's schema says too little.

common:
  params:
    defaults_from: string; default main
    directory_mode: octal, such as "0755", or symbolic
    handlers_from: string; default main
    mode: octal, such as "0644", or symbolic, such as u=rw,g=r
    tasks_from: string; default main
    validate: a command that checks the new file, with %s for its path
    vars_from: string; default main
    warn: has no effect in hrun

add_host:
  summary: Add a host to the inventory for the rest of the run
  example: |
    name: 192.0.2.21
    groups: new_web
    ansible_user: debian
  params:
    "*": a variable of the new host

alternatives:
  summary: Choose which program a generic command name stands for
  example: |
    name: editor
    path: /usr/bin/vim.basic
  params:
    subcommands: list of mappings with name, link and path

apk:
  summary: Install or remove packages on Alpine
  example: |
    name: [curl, htop]
    update_cache: true

apt:
  summary: Install, upgrade or remove packages on Debian and Ubuntu
  example: |
    name: [nginx, htop]
    update_cache: true
    cache_valid_time: 3600
  params:
    install_recommends: boolean; default is the host's setting
    dpkg_options: list; default force-confdef, force-confold

apt_key:
  summary: Add or remove a key that apt trusts
  example: |
    url: https://example.com/apt/signing.asc
    keyring: /etc/apt/keyrings/example.gpg

apt_repository:
  summary: Add or remove a line in apt's sources
  example: |
    repo: deb https://example.com/apt stable main
    filename: example

assemble:
  summary: Join the files of a directory into one file
  example: |
    src: /etc/app/conf.d
    dest: /etc/app/app.conf

assert:
  summary: Fail unless all conditions hold
  example: |
    that: ansible_facts.memtotal_mb >= 2048
    fail_msg: the database needs 2 GiB
  params:
    that: a condition, or a list of them

async_status:
  summary: Ask how a background task is doing
  example: |
    jid: "{{ backup.ansible_job_id }}"

authorized_key:
  summary: Let an SSH key log in as a user, or revoke it
  example: |
    user: deploy
    key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGb7GQ2p7DbFPuhVpzOSVQXHDzUF1rhHnUg5bW8hVt3D ann@laptop

blockinfile:
  summary: Keep a block of lines between two markers in a file
  example: |
    path: /etc/hosts
    block: |
      192.0.2.11 db1
      192.0.2.12 db2

command:
  summary: Run a program, without a shell
  example: |
    cmd: make install
    chdir: /usr/src/app
    creates: /usr/local/bin/app
  params:
    _raw_params: the command line

copy:
  summary: Write a file from the control node, the host or a text
  example: |
    src: motd
    dest: /etc/motd
    mode: "0644"
  params:
    local_follow: boolean; default true, or false with remote_src

cron:
  summary: Keep a job or a variable in a crontab
  example: |
    name: nightly backup
    hour: "3"
    minute: "15"
    job: /usr/local/bin/backup

deb822_repository:
  summary: Write an apt source in the deb822 format
  example: |
    name: example
    uris: https://example.com/apt
    suites: stable
    components: main
    signed_by: /etc/apt/keyrings/example.gpg

debconf:
  summary: Answer a question that a Debian package asks
  example: |
    name: postfix
    question: postfix/mailname
    vtype: string
    value: mail.example.com

debug:
  summary: Print a message or a variable
  example: |
    var: ansible_facts.distribution
  params:
    var: an expression, without braces

dnf:
  summary: Install, upgrade or remove packages on Fedora and RHEL
  example: |
    name: [nginx, htop]
    state: present

dpkg_selections:
  summary: Hold a Debian package at its version, or release it
  example: |
    name: postgresql-15
    selection: hold

fail:
  summary: Fail the host with a message
  example: |
    msg: this role needs systemd

fetch:
  summary: Copy a file from the host to the control node
  example: |
    src: /var/log/app.log
    dest: logs/

file:
  summary: Create or remove a directory or a link, or set attributes
  example: |
    path: /srv/app
    state: directory
    owner: app
    mode: "0750"

find:
  summary: List the files on the host that match some criteria
  example: |
    paths: /var/log/app
    patterns: "*.gz"
    age: 30d

firewalld:
  summary: Change a zone of firewalld
  example: |
    service: https
    state: enabled
    permanent: true
    immediate: true
  params:
    port_forward: list with one mapping of port, proto, toport and toaddr

get_url:
  summary: Download a file on the host
  example: |
    url: https://example.com/app-1.2.tar.gz
    dest: /usr/src/app-1.2.tar.gz
    mode: "0644"

getent:
  summary: Read a name service database into the fact getent_DATABASE
  example: |
    database: passwd
    key: deploy

git:
  summary: Check out a version of a Git repository
  example: |
    repo: https://example.com/app.git
    dest: /srv/app
    version: v1.2.0

group:
  summary: Create or remove a group of users
  example: |
    name: app
    system: true

group_by:
  summary: Put the host into a group for the rest of the run
  example: |
    key: os_{{ ansible_facts.distribution }}
  params:
    parents: list; default all

hostname:
  summary: Set the host's name
  example: |
    name: web1.example.com

import_playbook:
  summary: Insert the plays of another playbook, in place of a play
  example: database.yml
  params:
    _raw_params: the playbook's file

import_role:
  summary: Insert a role when the playbook is read
  example: |
    name: nginx

import_tasks:
  summary: Insert a file of tasks when the playbook is read
  example: |
    file: install.yml

include_role:
  summary: Run a role that is chosen during the run
  example: |
    name: nginx
    tasks_from: reload
  params:
    public: boolean; default false

include_tasks:
  summary: Run a file of tasks that is chosen during the run
  example: |
    file: "{{ ansible_facts.os_family }}.yml"

include_vars:
  summary: Load variables from a file or a directory
  example: |
    file: "{{ ansible_facts.os_family }}.yml"
  params:
    depth: integer, with 0 for no limit
    ignore_files: list
    extensions: list; default yaml, yml, json

ini_file:
  summary: Set or remove an option in an INI file
  example: |
    path: /etc/app.ini
    section: server
    option: port
    value: "8080"
  params:
    section_has_values: list of mappings with option, and value or values

iptables:
  summary: Add or remove a rule of the running iptables firewall
  example: |
    chain: INPUT
    protocol: tcp
    destination_port: "443"
    jump: ACCEPT
  params:
    tcp_flags: mapping with the lists flags and flags_set

known_hosts:
  summary: Add or remove a host key in a known_hosts file
  example: |
    name: old.example.com
    state: absent

lineinfile:
  summary: Keep one line in a file, or remove matching lines
  example: |
    path: /etc/ssh/sshd_config
    regexp: ^#?PermitRootLogin
    line: PermitRootLogin no
    validate: sshd -t -f %s

locale_gen:
  summary: Generate or remove a locale
  example: |
    name: de_DE.UTF-8

meta:
  summary: "Direct the play: run its handlers, end it, and the like"
  example: flush_handlers
  params:
    _raw_params: the action

modprobe:
  summary: Load or unload a kernel module
  example: |
    name: br_netfilter
    persistent: present

mount:
  summary: Mount a file system, and keep its line in fstab
  example: |
    path: /srv/data
    src: /dev/sdb1
    fstype: ext4
    state: mounted
  params:
    fstab: string; default /etc/fstab

mysql_db:
  summary: Create, drop, dump or import a MySQL or MariaDB database
  example: |
    name: shop
    encoding: utf8mb4

mysql_user:
  summary: Keep a MySQL or MariaDB account and its privileges
  example: |
    name: shop
    password: "{{ shop_password }}"
    priv: shop.*:ALL
  params:
    host: string; default localhost

npm:
  summary: Install or remove Node.js packages
  example: |
    name: pm2
    global: true

openssh_keypair:
  summary: Generate an SSH key pair on the host
  example: |
    path: /root/.ssh/id_ed25519
    type: ed25519

openssl_privatekey:
  summary: Generate a private key for TLS on the host
  example: |
    path: /etc/ssl/private/app.key
    size: 3072

package:
  summary: Call the module of the host's package manager, with the same arguments
  example: |
    name: htop
    state: present
  only: true
  params:
    name: list
    state: present, absent, or another state of that module
    use: the module's name; default auto

package_facts:
  summary: List the installed packages in the fact packages
  example: |
    manager: auto

pacman:
  summary: Install or remove packages on Arch Linux
  example: |
    name: [curl, htop]

pam_limits:
  summary: Set a resource limit for a user or a group
  example: |
    domain: app
    limit_type: soft
    limit_item: nofile
    value: "65536"

pamd:
  summary: Change a rule of a PAM service
  example: |
    name: common-password
    type: password
    control: requisite
    module_path: pam_pwquality.so
    module_arguments: minlen=14
    state: args_present

pause:
  summary: Wait for some time, or for the user
  example: |
    seconds: 30

ping:
  summary: Check that hrun can log in and run a script
  example: |
    data: pong

pip:
  summary: Install or remove Python packages
  example: |
    name: gunicorn
    virtualenv: /srv/app/venv
    virtualenv_command: python3 -m venv

postgresql_db:
  summary: Create, drop, dump or restore a PostgreSQL database
  example: |
    name: shop
    owner: shop

postgresql_ext:
  summary: Add an extension to a PostgreSQL database, or drop it
  example: |
    login_db: shop
    name: pg_trgm

postgresql_membership:
  summary: Make PostgreSQL roles members of other roles
  example: |
    groups: readers
    target_roles: [ann, bob]

postgresql_privs:
  summary: Grant or revoke privileges in PostgreSQL
  example: |
    login_db: shop
    roles: readers
    objs: ALL_IN_SCHEMA
    privs: SELECT

postgresql_query:
  summary: Run SQL in PostgreSQL
  example: |
    login_db: shop
    query: SELECT count(*) FROM orders

postgresql_schema:
  summary: Create or drop a schema in PostgreSQL
  example: |
    login_db: shop
    name: reports

postgresql_user:
  summary: Create, change or drop a PostgreSQL role
  example: |
    name: shop
    password: "{{ shop_password }}"

raw:
  summary: Run a line in the host's shell, as it is
  example: uptime
  params:
    _raw_params: the line

reboot:
  summary: Reboot the host, and wait until it is back
  example: |
    reboot_timeout: 900

replace:
  summary: Replace every match of a regular expression in a file
  example: |
    path: /etc/app.conf
    regexp: old\.example\.com
    replace: new.example.com

rpm_key:
  summary: Add or remove a key that rpm trusts
  example: |
    key: https://example.com/rpm/signing.asc

script:
  summary: Run a script of the control node on the host
  example: |
    cmd: migrate.sh --quiet
    creates: /var/lib/app/migrated
  params:
    _raw_params: the script and its arguments

seboolean:
  summary: Turn an SELinux boolean on or off
  example: |
    name: httpd_can_network_connect
    state: true
    persistent: true

selinux:
  summary: Set the mode and the policy of SELinux
  example: |
    state: enforcing
    policy: targeted

service:
  summary: Start, stop or enable a service, whatever the init system
  example: |
    name: nginx
    state: started
    enabled: true
  params:
    enabled: boolean; unchanged by default
    masked: boolean; unchanged by default

service_facts:
  summary: List the services and their states in the fact services

set_fact:
  summary: Set variables of the host for the rest of the run
  example: |
    app_url: https://{{ inventory_hostname }}:8443
  params:
    "*": a variable to set

set_stats:
  summary: Return statistics in the task's result
  example: |
    data: {deployed: 1}

setup:
  summary: Gather facts about the host
  example: |
    gather_subset: [network]
    filter: ansible_default_ipv4
  params:
    filter: list of patterns
    gather_subset: list; default all

shell:
  summary: Run a command line in a shell
  example: |
    cmd: pg_dump shop | gzip >shop.sql.gz
    chdir: /var/backups
  params:
    _raw_params: the command line
    executable: string; default /bin/sh
    expand_argument_vars: an error; only command takes it

slurp:
  summary: Return the content of a host's file, in base64
  example: |
    src: /etc/machine-id

stat:
  summary: Return the type, owner, mode and checksum of a path
  example: |
    path: /etc/app.conf

synchronize:
  summary: Copy a tree between the control node and the host
  example: |
    src: site/
    dest: /var/www/site/
    delete: true

sysctl:
  summary: Set a kernel parameter, now and for the next boot
  example: |
    name: net.ipv4.ip_forward
    value: "1"

systemd:
  summary: Start, stop, enable or mask a systemd unit
  example: |
    name: app.service
    state: restarted
    daemon_reload: true
  params:
    enabled: boolean; unchanged by default
    masked: boolean; unchanged by default

sysvinit:
  summary: Start, stop or enable a service that has an init script
  example: |
    name: ntp
    state: started
  params:
    enabled: boolean; unchanged by default

tempfile:
  summary: Create a temporary file or directory on the host
  example: |
    state: directory
    suffix: .build

template:
  summary: Render a Jinja template into a file on the host
  example: |
    src: nginx.conf.j2
    dest: /etc/nginx/nginx.conf
    validate: nginx -t -c %s
  params:
    newline_sequence: "one of \\n, \\r, \\r\\n; default \\n"
    output_encoding: string; default utf-8
    block_start_string: "string; default {%"
    block_end_string: "string; default %}"
    variable_start_string: "string; default {{"
    variable_end_string: "string; default }}"
    comment_start_string: "string; default {#"
    comment_end_string: "string; default #}"

timezone:
  summary: Set the time zone
  example: |
    name: Europe/Berlin

ufw:
  summary: Change the rules or the state of the ufw firewall
  example: |
    rule: allow
    port: "443"
    proto: tcp

unarchive:
  summary: Unpack a tar or zip archive on the host
  example: |
    src: /usr/src/app-1.2.tar.gz
    dest: /opt
    remote_src: true

uri:
  summary: Send an HTTP request from the host
  example: |
    url: http://localhost:8080/health
    status_code: [200, 204]
  params:
    body: string, or any value with body_format

user:
  summary: Create, change or remove a user
  example: |
    name: deploy
    groups: [adm]
    append: true
    shell: /bin/bash
  params:
    ssh_key_file: string; default .ssh/id_TYPE

validate_argument_spec:
  summary: Check variables against the specification of a role's arguments
  example: |
    argument_spec:
      port: {type: int, required: true}

wait_for:
  summary: Wait for a port, a file or a text in one
  example: |
    port: 5432
    timeout: 60

wait_for_connection:
  summary: Wait until hrun can log in
  example: |
    timeout: 300

yum_repository:
  summary: Add or remove a repository of dnf
  example: |
    name: example
    description: Example packages
    baseurl: https://example.com/rpm/
    gpgcheck: true

zypper:
  summary: Install or remove packages on SUSE
  example: |
    name: [curl, htop]
