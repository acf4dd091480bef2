- name: group
  when: p_flag
  vars: {p_word: inherited}
  block:
    - name: grouped
      shell: echo {{ p_word }} >> {{ root }}/grouped
  rescue:
    - name: never notified
      shell: echo rescue >> {{ root }}/grouped

- name: stage
  shell: echo {{ p_stage }} >> {{ root }}/stage
  listen: stages

- name: entry
  shell: echo entry >> {{ root }}/entry

- name: signal
  set_fact: {p_signal: true}

- name: listener
  shell: echo late >> {{ root }}/late
  listen: late

- name: idle
  shell: echo idle >> {{ root }}/late
  when: root != ''
