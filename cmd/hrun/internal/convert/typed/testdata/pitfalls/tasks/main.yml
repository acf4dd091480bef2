- name: with_items takes text for one item
  copy: {content: a, dest: "{{ item }}", mode: "0644"}
  with_items: "{{ root }}/single"

- name: Text may be given as false
  copy: {content: "{{ p_text }}.", dest: "{{ root }}/truth", mode: "0644"}
  when: p_text is truthy

- name: A number is not its text
  copy: {content: a, dest: "{{ root }}/version", mode: "0644"}
  when: p_version == '8'

- name: Paths are split as in Python
  copy: {content: "<{{ p_path | dirname }}> <{{ p_path | basename }}> {{ 'é-'.find('-') }}", dest: "{{ root }}/paths", mode: "0644"}
- copy: {content: "<{{ p_path | dirname }}> <{{ p_path | basename }}>", dest: "{{ root }}/split", mode: "0644"}
  when: p_path.find('x') == -1

- name: A default reads the variable of a task
  copy: {content: "{{ p_paint }}", dest: "{{ root }}/paint", mode: "0644"}
  vars: {p_color: blue}

- name: An item sees what the one before has set
  include_tasks: count.yml
  loop: [a, b]

- name: Included tasks inherit the condition of a block
  when: p_done is not defined
  block:
    - include_tasks: once.yml

- name: The variables of an include outrank set_fact
  set_fact: {p_param: fact}
- include_tasks: param.yml
  vars: {p_param: include}

- include_tasks: {file: applied.yml, apply: {vars: {p_applied: applied}}}

- name: set_fact outranks a later include_vars
  set_fact: {p_rank: fact}
- include_vars: rank.yml
- shell: echo {{ p_rank }} >> {{ root }}/rank

- name: first_found tries all names in one directory first
  include_vars: "{{ item }}"
  with_first_found:
    - {files: ["{{ ansible_system }}.yml", any.yml], paths: [first, second]}
- shell: echo {{ p_found }} >> {{ root }}/found

- name: The condition of a block reads the item of its task
  when: entry | default('') != 'b'
  block:
    - shell: echo {{ entry }} >> {{ root }}/entries
      loop: [a, b]
      loop_control: {loop_var: entry}
      notify: [entry, grouped]

- name: A task that never runs replaces a result
  shell: echo
  register: twice
- shell: echo
  register: twice
  when: false
- shell: echo changed >> {{ root }}/twice
  when: twice is changed

- name: Only a skipped task has the key skipped
  shell: echo
  register: ran
- shell: echo ran >> {{ root }}/ran
  when: ran.skipped is not defined

- name: A task loops over the result that it replaces
  shell: echo a; echo b
  register: lines
- shell: echo {{ item }} >> {{ root }}/lines
  loop: "{{ lines.stdout_lines | default([]) | unique }}"
  register: lines

- name: A result is only read by a task that never runs
  shell: echo
  register: unread
- shell: echo
  when: [p_flag is undefined, unread is changed]

- name: A boolean does not become text
  set_fact: {p_verdict: "{{ p_path is match('^z.') }}"}
- shell: echo {{ p_verdict }} >> {{ root }}/verdict
  when: p_verdict is truthy

- name: Not every computed item has every key
  shell: echo {{ item.name }} {{ item.target }} >> {{ root }}/targets
  loop: "{{ p_entries | sort(attribute='name') }}"
  when: item.name is match('^a$')

- name: A handler runs before its variable changes
  shell: echo
  notify: [stages, signal]
- meta: flush_handlers
- set_fact: {p_stage: two}

- name: A task sees what a handler has set
  shell: echo signal >> {{ root }}/signal
  when: p_signal

- name: A loop goes on after a failure
  block:
    - shell: echo {{ item }} >> {{ root }}/attempts; false
      loop: [a, b]
  rescue:
    - shell: echo rescued >> {{ root }}/attempts

- name: A task in YAML notifies typed handlers by their topic
  shell: echo {{ 9 | random }}
  notify: late
- name: Unless it has changed nothing
  ping:
  notify: idle
