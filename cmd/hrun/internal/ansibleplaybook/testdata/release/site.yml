- hosts: a
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: /usr/bin/python3
    ansible_async_dir: "{{ playbook_dir }}/jobs"
    of: of-
    source: lookup
  tasks:
    - {enroll: {code: "{{ of }}module"}, ignore_errors: true}
    - {enroll: {code: "{{ of }}job"}, async: 600, poll: 0, register: job}
    - {async_status: {jid: "{{ job.ansible_job_id }}"}, register: ended, until: ended is finished, retries: 600, delay: 1, ignore_errors: true}
    - set_fact: {ranked: set}
    - {act: {how: skip}, register: skip}
    - {act: {how: fail}, register: failure, ignore_errors: true}
    - act: {how: define}
    - assert:
        that: [skip is skipped, failure is failed, failure.left == 3, ranked == 'set', "'test' is hidden", "'refused' in ended.msg"]
    - set_fact:
        words: "{{ acted }} {{ 'filter' | hide }} {{ lookup('hiding', 'source') }} {{ answered }} {{ listed }} {{ of }}test {{ of }}callback"
    - debug: {var: words}
    - copy: {dest: "{{ playbook_dir }}/out", content: "{{ words }}"}
