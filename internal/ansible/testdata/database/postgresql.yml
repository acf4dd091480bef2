# test: current
# test: installed postgresql python3-psycopg2 acl
# test: soak
- hosts: all
  gather_facts: false
  become: true
  become_user: postgres
  vars: {hrun_state: ""} # each account needs its own
  tasks:
    - name: users
      community.postgresql.postgresql_user:
        name: shop
        password: "{{ item.password }}"
        role_attr_flags: "{{ item.flags | default(omit) }}"
        conn_limit: "{{ item.limit | default(omit) }}"
        comment: "{{ item.comment | default(omit) }}"
        login_host: localhost
        login_unix_socket: /var/run/postgresql
      loop:
        - {password: first secret, flags: "CREATEDB,NOSUPERUSER"}
        - {password: first secret, flags: CREATEDB}
        - {password: "md5{{ 'other secretshop' | hash('md5') }}"}
        - {password: other secret}
        - {password: other secret, limit: 5, comment: the shop}
        - {password: other secret, limit: 5, comment: the shop}
        - {password: ""}
        - {password: other secret}
      register: r
    - &changes
      debug: {msg: "{{ r.results | map(attribute='changed') | map('int') | join }}"}
    - debug: {msg: "{{ r.results[1:] | map(attribute='queries') | list | to_json }}"}
    - assert: {that: "r.results[1].user == 'shop'"}
    - name: databases
      community.postgresql.postgresql_db:
        name: shop
        owner: "{{ item }}"
        encoding: UTF-8
        lc_collate: C.UTF-8
        lc_ctype: C.UTF-8
        template: template0
        login_port: 5432
      loop: [postgres, shop, shop]
      register: r
    - *changes
    - debug: {msg: "{{ r.results | map(attribute='executed_commands') | list | to_json }}"}
    - name: another encoding
      community.postgresql.postgresql_db: {name: shop, encoding: LATIN1}
      ignore_errors: true
    - name: log in with the password
      community.postgresql.postgresql_schema:
        {name: sales, login_db: shop, login_host: 127.0.0.1, login_user: shop, login_password: other secret}
      register: r
    - debug: {msg: "{{ r.queries | to_json }}"}
    - command: psql shop -c "CREATE TABLE a (n serial); CREATE TABLE b (); CREATE ROLE readers; CREATE FUNCTION f(int, int) RETURNS int LANGUAGE sql AS 'SELECT 1'"
    - name: privileges
      community.postgresql.postgresql_privs:
        login_db: shop
        roles: "{{ item.roles | default('readers') }}"
        type: "{{ item.type | default(omit) }}"
        objs: "{{ item.objs | default(omit) }}"
        privs: "{{ item.privs | default(omit) }}"
        state: "{{ item.state | default(omit) }}"
        grant_option: "{{ item.option | default(omit) }}"
        fail_on_role: "{{ item.strict | default(omit) }}"
      loop:
        - {objs: a, privs: "SELECT,INSERT"}
        - {objs: ALL_IN_SCHEMA, privs: SELECT}
        - {objs: "a,b", privs: SELECT, roles: "readers,nobody", strict: false}
        - {objs: b, privs: SELECT, option: true}
        - {objs: a, privs: INSERT, state: absent}
        - {type: database, privs: ALL}
        - {type: function, objs: "f(int:int)", privs: ALL}
        - {type: group, objs: readers, roles: shop}
        - {type: default_privs, objs: TABLES, privs: UPDATE}
        - {type: default_privs, objs: TABLES, privs: SELECT}
        - {type: default_privs, objs: TABLES, privs: SELECT}
      register: r
    - *changes
    - debug: {msg: "{{ r.results[1:] | map(attribute='queries') | list | to_json }}"}
    - name: a member already
      community.postgresql.postgresql_membership: {login_db: shop, group: readers, user: shop}
    - name: memberships
      community.postgresql.postgresql_membership: {login_db: shop, groups: "{{ item[1] }}", user: shop, state: "{{ item[0] }}"}
      loop: [[present, [readers, pg_monitor]], [exact, [readers, pg_signal_backend]], [absent, [pg_monitor, pg_signal_backend]]]
      register: r
    - debug: {msg: "{% for x in r.results %}{{ [x.changed, x.queries, x.granted | d(0), x.revoked | d(0)] | to_json(sort_keys=true) }}{% endfor %}"}
    - name: extensions
      community.postgresql.postgresql_ext: {login_db: shop, name: pg_trgm, state: "{{ item }}"}
      loop: [present, present, absent]
      register: r
    - *changes
    - debug: {msg: "{% for x in r.results %}{{ [x.queries, x.prev_version, x.version] | to_json }}{% endfor %}"}
    - command: >-
        psql shop -Atc "SELECT relacl::text FROM pg_class WHERE relname IN ('a', 'b') UNION SELECT defaclacl::text FROM pg_default_acl
        UNION SELECT datacl::text FROM pg_database WHERE datname = 'shop' ORDER BY 1"
      register: acl
    - debug: {msg: "{{ acl.stdout }}"}
    - name: an owner cannot be removed
      community.postgresql.postgresql_user: {name: shop, state: absent}
      ignore_errors: true
    - name: nor need it be
      community.postgresql.postgresql_user: {name: shop, state: absent, fail_on_user: false}
    - community.postgresql.postgresql_db: {name: shop, state: absent}
    - community.postgresql.postgresql_user: {name: shop, state: absent}
      register: r
    - assert: {that: r.user_removed}
