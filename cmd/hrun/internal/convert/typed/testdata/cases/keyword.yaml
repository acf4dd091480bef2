defaults:
  k_table: {b: 1, a: 2}
  k_tables: [{A: 1}, {B: 2}]
states:
  none: "true"
  done: touch done
cases:
  failed_when:
    partly: registers
    tasks:
      - shell: test -e {{ root }}/done && exit 3; echo missing; exit 1
        register: probe
        failed_when: probe.rc not in [0, 1]
      - command: touch {{ root }}/f
        when: probe is succeeded and probe.rc == 1 and probe is changed
  environment_of_several:
    stays: environment
    tasks: [{command: env, environment: "{{ k_given | default(k_tables) }}"}]
  not_in_check:
    partly: ansible_check_mode
    tasks: [{command: "touch {{ root }}/f", when: not ansible_check_mode}]
  with_dict:
    tasks: [{shell: "echo {{ item.key }} {{ item.value }} >>{{ root }}/f", with_dict: "{{ k_table }}"}]
  listen:
    partly: notifies a topic
    tasks: [{copy: {content: "", dest: "{{ root }}/done"}, notify: topic}]
    handlers:
      - {name: one, shell: "echo 1 >>{{ root }}/log", listen: topic}
      - {name: never, shell: "echo 2 >>{{ root }}/log", listen: topic, when: root == 'x'}
      - {name: three, shell: "echo 3 >>{{ root }}/log", listen: [topic]}
  listen_to_others:
    partly: keyword listen
    tasks: [{command: "true"}]
    handlers: [{name: one, command: "true", listen: topic}]
  handler_becomes:
    tasks: [{file: {path: "{{ root }}", mode: "0777"}, notify: [one, two]}]
    handlers:
      - {name: one, shell: "test $(id -un) = root", become: true}
      - {name: two, shell: "test $(id -un) = nobody", become: true, become_user: nobody}
  loop_has_changed:
    partly: registers
    tasks:
      - {copy: {content: "", dest: "{{ root }}/{{ item }}"}, loop: [done], register: some}
      - {copy: {content: "", dest: "{{ root }}/{{ item }}"}, loop: [a], when: item == 'b', register: nothing}
      - {command: "true", changed_when: false, register: single}
      - {command: "touch {{ root }}/some", when: some is changed or single.changed}
      - {command: "touch {{ root }}/nothing", when: nothing.changed}
  fail_in_block:
    partly: registers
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
    partly: registers
    tasks:
      - {command: "ls {{ root }}", register: listing, changed_when: false}
      - template: {src: result.j2, dest: "{{ root }}/f"}
files:
  templates/result.j2: "{% for word in listing.stdout.split() %}<{{ word }}>{% endfor %}."
