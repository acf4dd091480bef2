# Both jobs are killed, and the daemon is not.
# test: stops a module's directory
- hosts: all
  gather_facts: false
  become: true
  tasks:
    - shell: nohup {{ bin }}/server 600 >/dev/null 2>&1 &
    - command: "{{ bin }}/job 600"
      async: 1
      poll: 0
      register: job
    - command: "{{ bin }}/slow 600"
      async: 2
      poll: 1
      ignore_errors: true
      register: polled
    - pause: {seconds: 16}
    - async_status: {jid: "{{ job.ansible_job_id }}"}
      ignore_errors: true
      register: unpolled
    - shell: echo {{ polled is failed }} {{ unpolled is failed }} >{{ dir }}/failed
