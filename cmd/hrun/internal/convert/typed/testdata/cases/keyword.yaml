defaults:
  k_table: {b: 1, a: 2}
  k_tables: [{A: 1}, {B: 2}]
states:
  none: "true"
  done: touch done
cases:
  failed_when:
    tasks:
      - shell: test -e {{ root }}/done && exit 3; echo missing; exit 1
        register: probe
        failed_when: probe.rc not in [0, 1]
      - command: touch {{ root }}/f
        when: probe is succeeded and probe.rc == 1 and probe is changed
  ignored_command_has_changed:
    tasks:
      - {shell: "false", register: tried, ignore_errors: true}
      - {command: "touch {{ root }}/f", when: tried is changed}
  ignored_failure_is_no_change:
    tasks:
      - {copy: {content: a, dest: "{{ root }}/a", validate: "false %s"}, register: tried, ignore_errors: true}
      - {command: "touch {{ root }}/f", when: tried is changed}
  ignored_loop_has_changed:
    stays: tried
    tasks:
      - {command: "false", loop: [a], register: tried, ignore_errors: true}
      - {command: "touch {{ root }}/f", when: tried is changed}
  rescued_command_has_changed:
    stays: tried
    tasks:
      - block:
          - {shell: "false", register: tried}
        rescue:
          - {command: "touch {{ root }}/f", when: tried is changed}
  ignored_program_may_be_missing:
    stays: tried
    tasks:
      - {command: no-such-program, register: tried, ignore_errors: true}
      - {command: "touch {{ root }}/f", when: tried is changed}
  failed_when_rescued:
    stays: failed_when
    tasks:
      - block:
          - {command: "true", register: probe, failed_when: probe.rc == 0}
        rescue:
          - {command: "touch {{ root }}/f", when: probe is failed}
  failed_when_output:
    tasks:
      - command: ls {{ root }}
        register: listing
        changed_when: false
        check_mode: false
        failed_when: ["listing.rc == 0", "'done' not in listing.stdout"]
      - command: touch {{ root }}/f
  until_status:
    tasks:
      - shell: echo >>{{ root }}/tries; test -e {{ root }}/done || ! touch {{ root }}/done
        register: try
        until: try.rc == 0
        delay: 1
  environment_of_several:
    stays: environment
    tasks: [{command: env, environment: "{{ k_given | default(k_tables) }}"}]
  not_in_check:
    tasks: [{command: "touch {{ root }}/f", when: not ansible_check_mode}]
  with_dict:
    tasks: [{shell: "echo {{ item.key }} {{ item.value }} >>{{ root }}/f", with_dict: "{{ k_table }}"}]
  listen:
    tasks: [{copy: {content: "", dest: "{{ root }}/done"}, notify: topic}]
    handlers:
      - {name: one, shell: "echo 1 >>{{ root }}/log", listen: topic}
      - {name: never, shell: "echo 2 >>{{ root }}/log", listen: topic, when: root == 'x'}
      - {name: three, shell: "echo 3 >>{{ root }}/log", listen: [topic]}
  listen_to_others:
    stays: outside the role
    tasks: [{command: "true"}]
    handlers: [{name: one, command: "true", listen: topic}]
  handler_becomes:
    tasks: [{file: {path: "{{ root }}", mode: "0777"}, notify: [one, two]}]
    handlers:
      - {name: one, shell: "id -un >{{ root }}/one", become: true}
      - {name: two, shell: "id -un >{{ root }}/two", become: true, become_user: nobody}
  restated_status:
    tasks:
      - {command: "touch {{ root }}/f", register: a, changed_when: a.rc != 0, failed_when: a.rc != 0}
      - {command: "rm {{ root }}/done", register: b, changed_when: b.rc == 0}
      - {command: "touch {{ root }}/a", when: a is changed}
      - {command: "touch {{ root }}/b", when: b is changed}
  loop_has_changed:
    tasks:
      - {copy: {content: "", dest: "{{ root }}/{{ item }}"}, loop: [done], register: some}
      - {copy: {content: "", dest: "{{ root }}/{{ item }}"}, loop: [a], when: item == 'b', register: nothing}
      - {command: "true", changed_when: false, register: single}
      - {command: "touch {{ root }}/some", when: some is changed or single.changed}
      - {command: "touch {{ root }}/nothing", when: nothing.changed}
  fail_in_block:
    tasks:
      - block:
          - command: touch {{ root }}/before
          - assert: {that: root.endswith('done')}
          - command: touch {{ root }}/after
        rescue:
          - {command: "ls {{ root }}", register: listing}
          - fail: {msg: "there is {{ listing.stdout }}"}
        always:
          - command: touch {{ root }}/always
  result_in_template:
    tasks:
      - {command: "ls {{ root }}", register: listing, changed_when: false}
      - template: {src: result.j2, dest: "{{ root }}/f"}
files:
  templates/result.j2: "{% for word in listing.stdout.split() %}<{{ word }}>{% endfor %}."
