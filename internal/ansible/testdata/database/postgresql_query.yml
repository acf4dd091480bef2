# test: current
# test: installed postgresql python3-psycopg2 acl
# test: soak
- hosts: all
  gather_facts: false
  become: true
  become_user: postgres
  vars: {hrun_state: ""} # each account needs its own
  tasks:
    - community.postgresql.postgresql_db: {name: "{{ item }}"}
      loop: [notes, copy, archive]
    - name: queries
      community.postgresql.postgresql_query:
        login_db: notes
        query: "{{ item.query }}"
        positional_args: "{{ item.list | default(omit) }}"
        named_args: "{{ item.named | default(omit) }}"
      loop:
        - {query: ["CREATE TABLE t (n int, s text, a int[])", "INSERT INTO t VALUES (0, NULL)"]}
        - {query: "INSERT INTO t VALUES (%s, %s, %s) RETURNING n", list: [1, "it's", [1, 2]]}
        - {query: "UPDATE t SET n = 2 WHERE s = %(s)s", named: {s: nothing}}
        - {query: "SELECT * FROM t ORDER BY n;"}
        - {query: SHOW port}
        - {query: show datestyle}
        - {query: "set statement_timeout = 5000; select count(*) from t; -- a note"}
        - {query: "with m as (update t set s = s returning n) select n from m order by n"}
        - {query: "select 1 as a into u"}
        - {query: "select a from u where false"}
        - {query: "explain (costs off) select 1"}
        - {query: "select %s::text[] a, %s b, %s c, %s d", list: [[x, y], true, -1.5, 'a\b']}
        - query: >-
            select 2.0::float8 a, 't' b, true c, '1 year 2 mons -90 min'::interval d, '{"a": [1]}'::jsonb e, array[['x y', null]] f,
            '2020-01-02 03:04:05.6'::timestamp g, 3::numeric(4, 1) h, '2020-01-02'::date i, 1::oid j, 'pg_class'::regclass k
      register: r
    - debug:
        msg: "{% for x in r.results %}{{ x.changed }} {{ x.statusmessage }} {{ x.rowcount }} {{ x.query_result | to_json(sort_keys=true) }}; {% endfor %}"
    - debug: {msg: "{{ r.results | map(attribute='query') | join('; ') }}"}
    - community.postgresql.postgresql_db: {name: notes, state: dump, target: "/var/tmp/notes.{{ item }}"}
      loop: [sql.gz, pgc]
    - community.postgresql.postgresql_db: {name: "{{ item[0] }}", state: restore, target: "/var/tmp/notes.{{ item[1] }}"}
      loop: [[copy, sql.gz], [archive, pgc]]
    - shell: for db in copy archive; do psql $db -Atc 'SELECT count(*) FROM t'; done
      register: counts
    - assert: {that: "counts.stdout_lines == ['2', '2']"}
