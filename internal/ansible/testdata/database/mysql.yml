# test: current
# test: installed mariadb-server python3-pymysql
# test: soak
- hosts: all
  gather_facts: false
  vars:
    socket: /run/mysqld/mysqld.sock
  tasks:
    - name: root's password
      community.mysql.mysql_user:
        {name: root, password: root secret, login_unix_socket: "{{ socket }}", check_implicit_admin: true, login_user: root, login_password: root secret}
      loop: [1, 2]
      register: r
    - &changes
      debug: {msg: "{{ r.results | map(attribute='changed') | map('int') | join }}"}
    - name: no password, no access
      community.mysql.mysql_db: {name: shop, login_unix_socket: "{{ socket }}"}
      ignore_errors: true
    - shell: printf '[client]\nuser=root\npassword="root secret"\nsocket={{ socket }}\n' >~/.my.cnf
    - name: databases
      community.mysql.mysql_db: {name: "{{ item }}", encoding: utf8, collation: utf8_general_ci}
      loop: [shop, [shop, blog], blog]
      register: r
    - *changes
    - debug: {msg: "{{ r.results | map(attribute='executed_commands') | list | to_json }}"}
    - assert: {that: "r.results[1].db_list == ['shop', 'blog'] and r.results[1].db == 'shop blog'"}
    - command: mysql shop -e "CREATE TABLE t (a INT, b INT); INSERT INTO t VALUES (1, 2)"
    - name: users
      community.mysql.mysql_user:
        name: shop
        host: "{{ item.host | default('localhost') }}"
        host_all: "{{ item.all | default(false) }}"
        password: "{{ item.password | default('first secret') }}"
        priv: "{{ item.priv | default(omit) }}"
        append_privs: "{{ item.append | default(omit) }}"
        subtract_privs: "{{ item.subtract | default(omit) }}"
        update_password: "{{ item.when | default(omit) }}"
      loop:
        - {priv: "*.*:USAGE"}
        - {priv: "*.*:USAGE"}
        - {priv: "shop.*:ALL,GRANT/blog.*:SELECT"}
        - {priv: {"shop.*": "ALL,GRANT", "blog.*": SELECT}}
        - {priv: "blog.*:INSERT,UPDATE", append: true}
        - {priv: "blog.*:UPDATE", subtract: true}
        - {password: other secret, when: on_create}
        - {host: "%", priv: "shop.t:SELECT(a,b),INSERT"}
        - {all: true, password: other secret}
        - {password: other secret}
      register: r
    - *changes
    - debug: {msg: "{{ r.results | map(attribute='password_changed') | map('int') | join }}"}
    - debug: {msg: "{{ [0, 1, 8] | map('extract', r.results, 'msg') | join(', ') }}"}
    - shell: mysql -NBe "SHOW GRANTS FOR shop@localhost; SHOW GRANTS FOR shop@'%'" | sort
      register: grants
    - debug: {msg: "{{ grants.stdout }}"}
    - name: dump
      community.mysql.mysql_db: {name: shop, state: dump, target: "{{ dir }}/shop.sql.gz"}
    - name: import
      community.mysql.mysql_db: {name: copy, state: import, target: "{{ dir }}/shop.sql.gz"}
    - name: dump of nothing
      community.mysql.mysql_db: {name: nothing, state: dump, target: "{{ dir }}/nothing.sql"}
      ignore_errors: true
    - shell: mysql -NBe "SELECT a + b FROM copy.t" && test ! -e {{ dir }}/nothing.sql
      register: sum
    - assert: {that: sum.stdout == '3'}
    - name: remove users
      community.mysql.mysql_user: {name: "{{ item }}", host_all: true, state: absent}
      loop: [shop, shop, ""]
      register: r
    - *changes
    - community.mysql.mysql_db: {name: [shop, blog, copy, test], state: absent}
