# An example is the block below the module's name, or the text behind it. The params describe
# the values for which the module's schema says too little. TestSoakReturnValues in internal/ansible
# compares the returns with the results of the recorded playbooks.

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
  returns:
    cache_updated, cache_update_time: whether and when apt's lists were updated
    stdout, stderr, stdout_lines, stderr_lines: the package manager's output, if it has run
    diff: before and after, in diff mode

apt_key:
  summary: Add or remove a key that apt trusts
  example: |
    url: https://example.com/apt/signing.asc
    keyring: /etc/apt/keyrings/example.gpg
  returns:
    before, after: the IDs of the trusted keys
    id, key_id, short_id, fp: forms of this key's ID

apt_repository:
  summary: Add or remove a line in apt's sources
  example: |
    repo: deb https://example.com/apt stable main
    filename: example
  returns:
    sources_added, sources_removed: the files that it has created and deleted
    repo, state: as given

assemble:
  summary: Join the files of a directory into one file
  example: |
    src: /etc/app/conf.d
    dest: /etc/app/app.conf
  returns:
    dest, path: the file on the host
    src: its source
    checksum, md5sum: SHA-1 and MD5 of the content
    mode, owner, group, uid, gid, size, state: the attributes of the path, and its kind
    diff: before and after, in diff mode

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
  returns:
    finished, started: the state of the job
    ansible_job_id, results_file: the job, and its file on the host
    erased: with mode cleanup, the deleted file
    rc, cmd, start, end, delta, stdout, stderr, stdout_lines, stderr_lines: the result of a finished command

authorized_key:
  summary: Let an SSH key log in as a user, or revoke it
  example: |
    user: deploy
    key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGb7GQ2p7DbFPuhVpzOSVQXHDzUF1rhHnUg5bW8hVt3D ann@laptop
  returns:
    keyfile: the file with the keys
    user, key, key_options, comment, state, exclusive, path, manage_dir, follow, validate_certs: as given

blockinfile:
  summary: Keep a block of lines between two markers in a file
  example: |
    path: /etc/hosts
    block: |
      192.0.2.11 db1
      192.0.2.12 db2
  returns:
    diff: before and after, in diff mode

command:
  summary: Run a program, without a shell
  example: |
    cmd: make install
    chdir: /usr/src/app
    creates: /usr/local/bin/app
  params:
    _raw_params: the command line
  returns:
    rc: the exit status
    stdout, stderr: the output, without its last newline
    stdout_lines, stderr_lines: the same, as lists
    cmd: the command
    start, end, delta: when it ran, and for how long
    ansible_job_id, started, finished: with async, the job and its state
    results_file: with async, the job's file on the host

copy:
  summary: Write a file from the control node, the host or a text
  example: |
    src: motd
    dest: /etc/motd
    mode: "0644"
  params:
    local_follow: boolean; default true, or false with remote_src
  returns:
    dest, path: the file on the host
    src: its source
    checksum, md5sum: SHA-1 and MD5 of the content
    mode, owner, group, uid, gid, size, state: the attributes of the path, and its kind
    diff: before and after, in diff mode
    backup_file: with backup, the copy of the old file

cron:
  summary: Keep a job or a variable in a crontab
  example: |
    name: nightly backup
    hour: "3"
    minute: "15"
    job: /usr/local/bin/backup
  returns:
    jobs, envs: the names of the crontab's jobs and variables
    cron_file, state: as given
    backup_file: with backup, the copy of the old file

deb822_repository:
  summary: Write an apt source in the deb822 format
  example: |
    name: example
    uris: https://example.com/apt
    suites: stable
    components: main
    signed_by: /etc/apt/keyrings/example.gpg
  returns:
    dest: the file of the source
    repo: its text
    key_filename: the file of its key
    mode, size, state: the attributes of dest

debconf:
  summary: Answer a question that a Debian package asks
  example: |
    name: postfix
    question: postfix/mailname
    vtype: string
    value: mail.example.com
  returns:
    current, previous: the answers, by question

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
  returns:
    before, after: the package's selection

fail:
  summary: Fail the host with a message
  example: |
    msg: this role needs systemd

fetch:
  summary: Copy a file from the host to the control node
  example: |
    src: /var/log/app.log
    dest: logs/
  returns:
    dest: the file on the control node
    file: the file on the host
    checksum, md5sum: SHA-1 and MD5 of the copy
    remote_checksum, remote_md5sum: those of the original

file:
  summary: Create or remove a directory or a link, or set attributes
  example: |
    path: /srv/app
    state: directory
    owner: app
    mode: "0750"
  returns:
    path: the path; dest for a link and for touch
    dest, src: a link and its target
    mode, owner, group, uid, gid, size, state: the attributes of the path, and its kind
    diff: before and after, in diff mode

find:
  summary: List the files on the host that match some criteria
  example: |
    paths: /var/log/app
    patterns: "*.gz"
    age: 30d
  returns:
    files: a list with an entry for each match
    matched, examined: how many have matched, and were looked at
    skipped_paths: why paths could not be searched
    files.path: the path
    files.isreg, files.isdir, files.islnk, files.issock, files.isfifo, files.isblk, files.ischr: its kind
    files.mode: octal text, such as "0644"
    files.rusr, files.wusr, files.xusr, files.rgrp, files.wgrp, files.xgrp, files.roth, files.woth, files.xoth, files.isuid, files.isgid: the bits of the mode
    files.pw_name, files.gr_name, files.uid, files.gid: the owner and the group
    files.size: in bytes
    files.mtime, files.atime, files.ctime: in seconds since 1970
    files.inode, files.dev, files.nlink: the inode, its device and its number of links
    files.checksum: of the content, with get_checksum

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
  returns:
    dest: the file on the host
    status_code: of the response
    url, src: the URL, and the temporary file
    checksum_src, checksum_dest, md5sum: SHA-1 of the download and of the old file, and MD5 of the new one
    elapsed: in seconds
    mode, owner, group, uid, gid, size, state: the attributes of the path, and its kind
    backup_file: with backup, the copy of the old file

getent:
  summary: Read a name service database into the fact getent_DATABASE
  example: |
    database: passwd
    key: deploy
  returns:
    ansible_facts: getent_DATABASE, such as getent_passwd, maps each key to its fields

git:
  summary: Check out a version of a Git repository
  example: |
    repo: https://example.com/app.git
    dest: /srv/app
    version: v1.2.0
  returns:
    before, after: the commit that was and is checked out
    remote_url_changed: whether the remote had another URL
    git_dir_before, git_dir_now: with separate_git_dir, the old and the new one

group:
  summary: Create or remove a group of users
  example: |
    name: app
    system: true
  returns:
    gid: the group's ID
    name, state, system: as given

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
  returns:
    name: the new name
    ansible_facts: ansible_hostname, ansible_nodename, ansible_fqdn and ansible_domain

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
  returns:
    path: the file
    mode, owner, group, uid, gid, size, state: the attributes of the path, and its kind
    diff: before and after, in diff mode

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
  returns:
    path: the file
    name, key, hash_host: as given
    mode, owner, group, uid, gid, size, state: the attributes of the path, and its kind
    diff: before and after, in diff mode

lineinfile:
  summary: Keep one line in a file, or remove matching lines
  example: |
    path: /etc/ssh/sshd_config
    regexp: ^#?PermitRootLogin
    line: PermitRootLogin no
    validate: sshd -t -f %s
  returns:
    found: with state absent, the number of removed lines
    backup: with backup, the copy of the old file
    diff: before and after, in diff mode

locale_gen:
  summary: Generate or remove a locale
  example: |
    name: de_DE.UTF-8
  returns:
    name: the locales
    mechanism: how the host generates them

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
  returns:
    name: the mount point
    src, fstype, opts, dump, passno, boot, fstab: the entry, and its file
    backup_file: with backup, the copy of the old file

mysql_db:
  summary: Create, drop, dump or import a MySQL or MariaDB database
  example: |
    name: shop
    encoding: utf8mb4
  returns:
    db, db_list: the databases, as text and as a list
    executed_commands: the statements that it has run

mysql_user:
  summary: Keep a MySQL or MariaDB account and its privileges
  example: |
    name: shop
    password: "{{ shop_password }}"
    priv: shop.*:ALL
  params:
    host: string; default localhost
  returns:
    user: the user
    password_changed: whether it has set the password
    attributes: the user's attributes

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
  returns:
    public_key, fingerprint: the public key, and its SHA-256 fingerprint
    filename: of the private key
    type, size, comment: those of the key

openssl_privatekey:
  summary: Generate a private key for TLS on the host
  example: |
    path: /etc/ssl/private/app.key
    size: 3072
  returns:
    filename: of the key
    fingerprint: digests of the public key, by algorithm
    type, size, curve: those of the key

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
  returns:
    cache_updated, cache_update_time: whether and when apt's lists were updated
    stdout, stderr, stdout_lines, stderr_lines: the package manager's output, if it has run

package_facts:
  summary: List the installed packages in the fact packages
  example: |
    manager: auto
  returns:
    ansible_facts.packages: a list of installed versions for each name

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
  returns:
    change_count: the number of changed rules
    backupdest: with backup, the copy of the old file

pause:
  summary: Wait for some time, or for the user
  example: |
    seconds: 30

ping:
  summary: Check that hrun can log in and run a script
  example: |
    data: pong
  returns:
    ping: '"pong", or the argument data'

pip:
  summary: Install or remove Python packages
  example: |
    name: gunicorn
    virtualenv: /srv/app/venv
    virtualenv_command: python3 -m venv
  returns:
    cmd: the command
    stdout, stderr, stdout_lines, stderr_lines: its output
    name, version, requirements, virtualenv, state: as given

postgresql_db:
  summary: Create, drop, dump or restore a PostgreSQL database
  example: |
    name: shop
    owner: shop
  returns:
    db: the database
    executed_commands: the statements that it has run
    cmd, rc, stderr, stderr_lines: of a dump or a restore

postgresql_ext:
  summary: Add an extension to a PostgreSQL database, or drop it
  example: |
    login_db: shop
    name: pg_trgm
  returns:
    version, prev_version: the extension's new and old version
    db, ext: as given
    queries: the statements that it has run

postgresql_membership:
  summary: Make PostgreSQL roles members of other roles
  example: |
    groups: readers
    target_roles: [ann, bob]
  returns:
    granted, revoked: the affected roles, by group
    groups, target_roles, state: as given
    queries: the statements that it has run

postgresql_privs:
  summary: Grant or revoke privileges in PostgreSQL
  example: |
    login_db: shop
    roles: readers
    objs: ALL_IN_SCHEMA
    privs: SELECT
  returns:
    queries: the statements that it has run

postgresql_query:
  summary: Run SQL in PostgreSQL
  example: |
    login_db: shop
    query: SELECT count(*) FROM orders
  returns:
    query_result: the rows of the last query, as mappings
    query_all_results: those of each query
    rowcount: the number of rows that were returned or affected
    statusmessage: the server's last status
    query, query_list: the last query, and all
    execution_time_ms: of each query

postgresql_schema:
  summary: Create or drop a schema in PostgreSQL
  example: |
    login_db: shop
    name: reports
  returns:
    schema: the schema
    queries: the statements that it has run

postgresql_user:
  summary: Create, change or drop a PostgreSQL role
  example: |
    name: shop
    password: "{{ shop_password }}"
  returns:
    user: the role
    user_removed: whether it was dropped
    queries: the statements that it has run

raw:
  summary: Run a line in the host's shell, as it is
  example: uptime
  params:
    _raw_params: the line
  returns:
    rc: the exit status
    stdout, stderr: the output, without its last newline
    stdout_lines, stderr_lines: the same, as lists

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
  returns:
    rc: '0'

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
  returns:
    rc: the exit status
    stdout, stderr: the output, without its last newline
    stdout_lines, stderr_lines: the same, as lists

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
  returns:
    name: the service
    state, enabled: its new state, if that was requested
    status: under systemd, the unit's properties before the change

service_facts:
  summary: List the services and their states in the fact services
  returns:
    ansible_facts.services: the state of each service, by name

set_fact:
  summary: Set variables of the host for the rest of the run
  example: |
    app_url: https://{{ inventory_hostname }}:8443
  params:
    "*": a variable to set
  returns:
    ansible_facts: the variables that it has set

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
  returns:
    ansible_facts: the facts; see "hrun doc facts"

shell:
  summary: Run a command line in a shell
  example: |
    cmd: pg_dump shop | gzip >shop.sql.gz
    chdir: /var/backups
  params:
    _raw_params: the command line
    executable: string; default /bin/sh
    expand_argument_vars: an error; only command takes it
  returns:
    rc: the exit status
    stdout, stderr: the output, without its last newline
    stdout_lines, stderr_lines: the same, as lists
    cmd: the command
    start, end, delta: when it ran, and for how long
    ansible_job_id, started, finished: with async, the job and its state

slurp:
  summary: Return the content of a host's file, in base64
  example: |
    src: /etc/machine-id
  returns:
    content: the file, in Base64; decode it with b64decode
    encoding: '"base64"'
    source: the path

stat:
  summary: Return the type, owner, mode and checksum of a path
  example: |
    path: /etc/app.conf
  returns:
    stat.exists: if it is false, the other keys are missing
    stat.path: the path
    stat.isreg, stat.isdir, stat.islnk, stat.issock, stat.isfifo, stat.isblk, stat.ischr: its kind
    stat.mode: octal text, such as "0644"
    stat.rusr, stat.wusr, stat.xusr, stat.rgrp, stat.wgrp, stat.xgrp, stat.roth, stat.woth, stat.xoth, stat.isuid, stat.isgid: the bits of the mode
    stat.pw_name, stat.gr_name, stat.uid, stat.gid: the owner and the group
    stat.size: in bytes
    stat.mtime, stat.atime, stat.ctime: in seconds since 1970
    stat.inode, stat.dev, stat.nlink: the inode, its device and its number of links
    stat.checksum: of the content, with get_checksum
    stat.lnk_target, stat.lnk_source: a link's target, as written and resolved
    stat.readable, stat.writeable, stat.executable: for the task's user
    stat.mimetype, stat.charset: with get_mime
    stat.attributes, stat.attr_flags: with get_attributes, those of lsattr

synchronize:
  summary: Copy a tree between the control node and the host
  example: |
    src: site/
    dest: /var/www/site/
    delete: true
  returns:
    cmd, rc: the command and its exit status
    stdout_lines: the changes, as rsync lists them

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
  returns:
    name: the service
    state, enabled: its new state, if that was requested
    status: the unit's properties before the change
    status.ActiveState, status.FragmentPath: for example

sysvinit:
  summary: Start, stop or enable a service that has an init script
  example: |
    name: ntp
    state: started
  params:
    enabled: boolean; unchanged by default
  returns:
    name: the service
    state, enabled: its new state, if that was requested
    status: what it has done

tempfile:
  summary: Create a temporary file or directory on the host
  example: |
    state: directory
    suffix: .build
  returns:
    path: the new file or directory
    mode, owner, group, uid, gid, size, state: the attributes of the path, and its kind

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
  returns:
    dest, path: the file on the host
    src: its source
    checksum, md5sum: SHA-1 and MD5 of the content
    mode, owner, group, uid, gid, size, state: the attributes of the path, and its kind
    diff: before and after, in diff mode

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
  returns:
    files: with list_files, the archive's paths
    dest, src: the directory and the archive
    handler, extract_results: the kind of archive, and the outcome of extracting it
    mode, owner, group, uid, gid, size, state: the attributes of the path, and its kind

uri:
  summary: Send an HTTP request from the host
  example: |
    url: http://localhost:8080/health
    status_code: [200, 204]
  params:
    body: string, or any value with body_format
  returns:
    status: the HTTP status
    json: the body, parsed, if it is JSON
    content: the body, with return_content
    url, redirected: the final URL, and whether that is another
    cookies, cookies_string: as a mapping, and as a header
    elapsed: in seconds
    content_type, content_length, content_disposition, date, location, server, set_cookie: headers; each other header has such a key too
    path, mode, owner, group, uid, gid, size, state: with dest, the file and its attributes
    stdout, stdout_lines: why creates or removes has skipped the request

user:
  summary: Create, change or remove a user
  example: |
    name: deploy
    groups: [adm]
    append: true
    shell: /bin/bash
  params:
    ssh_key_file: string; default .ssh/id_TYPE
  returns:
    uid, group: the IDs of the user and the primary group
    home, shell, comment: those of the account
    ssh_public_key, ssh_key_file, ssh_fingerprint: with generate_ssh_key, the key
    password: a placeholder, if one was given
    name, state, groups, append, system, create_home, move_home, remove, force: as given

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
  returns:
    elapsed: in seconds
    match_groups, match_groupdict: the groups of search_regex
    path, port, search_regex, state: as given

wait_for_connection:
  summary: Wait until hrun can log in
  example: |
    timeout: 300
  returns:
    elapsed: in seconds

yum_repository:
  summary: Add or remove a repository of dnf
  example: |
    name: example
    description: Example packages
    baseurl: https://example.com/rpm/
    gpgcheck: true
  returns:
    repo, state: the repository's name, and its state

zypper:
  summary: Install or remove packages on SUSE
  example: |
    name: [curl, htop]
