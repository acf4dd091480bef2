defaults:
  words: "'b c' $V *"
  sh: ""
  variables: {A: "{{ words }}", B: 1, C: true}
states:
  none: "true"
  done: touch f.done
cases:
  words:
    tasks:
      - command: touch a {{ words }} >d
        args: {chdir: "{{ root }}"}
        environment: {V: "{{ root | basename }}"}
      - command: {argv: [touch, "{{ root }}/x y", "{{ root }}/$NOPE"]}
  mapped:
    tasks:
      - {shell: "echo $A $B $C >{{ root }}/f", environment: "{{ variables }}"}
      - {shell: "echo $A >{{ root }}/g", environment: "{{ unset | default({}) }}"}
  surroundings:
    tasks:
      - shell: "{ basename $PWD | tr -d 0-9; umask; echo $PATH $LC_ALL; } >{{ root }}/f"
      - shell: "{ basename $PWD | tr -d 0-9; umask; } >{{ root }}/g"
        become: true
  shells:
    tasks:
      - shell: {cmd: "echo $0 >{{ root }}/f", executable: /bin/bash}
      - shell: {cmd: "echo $0 >{{ root }}/g", executable: "{{ sh }}"}
  guards:
    tasks:
      - command: {cmd: touch created, chdir: "{{ root }}", creates: "*.done"}
  removes:
    tasks:
      - command: touch {{ root }}/removed removes={{ root }}/f.done
  uncounted:
    partly: reads variables
    tasks:
      - command: touch {{ root }}/f
        changed_when: false
        notify: log
    handlers: [{name: log, shell: "echo >>{{ root }}/log"}]
  handler:
    partly: reads variables
    tasks: [{command: "touch {{ root }}/f", notify: log}]
    handlers: [{name: log, command: {cmd: touch log, chdir: "{{ root }}", creates: f.done}}]
  output:
    partly: registers
    tasks:
      - shell: printf 'a\r\nb\n\nc\n\n'; echo e >&2; ls {{ root }}/f.done >/dev/null 2>&1
        register: said
        ignore_errors: true
      - copy: {dest: "{{ root }}/f", content: "<{{ said.stdout }}|{{ said.stdout_lines | join('+') }}|{{ said.stderr }}|{{ said.rc }}>"}
  failing:
    tasks: [command: "ls {{ root }}/f.done"]
  wait:
    tasks: [wait_for: {port: 1, state: stopped, delay: 1}]
  writing:
    tasks: [{command: mktemp -d, changed_when: false, check_mode: false}]
    stays: check_mode
  input:
    tasks: [command: {cmd: cat, stdin: a}]
    stays: stdin
