# One daemon exists before the slow task, and two start their processes during it.
# test: stops process child
# test: stops process orphan
# test: stops process slow
# test: stops a module's directory
- hosts: all
  gather_facts: false
  become: true
  tasks:
    - shell: nohup {{ bin }}/server 600 >/dev/null 2>&1 &
    - shell: (until [ -e {{ dir }}/ready ]; do sleep 0.1; done; {{ bin }}/late 600 &) >/dev/null 2>&1 &
    - shell: (until [ -e {{ dir }}/ready ]; do sleep 0.1; done; {{ bin }}/worker 600; true) >/dev/null 2>&1 &
    - shell: "{{ bin }}/child 600 & ({{ bin }}/orphan 600 &); touch {{ dir }}/ready; {{ bin }}/slow 600"
      timeout: 8
      ignore_errors: true
      register: slow
    - shell: echo {{ slow is failed }} >{{ dir }}/failed
