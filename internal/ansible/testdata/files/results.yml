# test: current
- hosts: all
  gather_facts: false
  tasks:
    - name: prepare
      shell: cd {{ dir }} && mkdir -p old/sub deep/a/b/c parts && echo x >old/sub/x && ln -s sub old/link && echo one >f && echo part >parts/1 && touch deep/a/b/c/d deep/a/e
    - {name: file, file: {path: "{{ dir }}/f", mode: "600"}, register: quiet}
    - {name: file with a diff, file: {path: "{{ dir }}/f", mode: "640"}, register: shown, diff: true}
    - {name: file has one in diff mode, debug: {msg: "{{ quiet.diff is defined }} {{ shown.diff.before.mode }} {{ shown.diff.after.mode }}"}}
    - {name: copy, copy: {dest: "{{ dir }}/f", content: "two\n"}, register: quiet}
    - {name: copy with a diff, copy: {dest: "{{ dir }}/f", content: "three\n"}, register: shown, diff: true}
    - {name: copy has texts in diff mode, debug: {msg: "{{ quiet.diff | length }} {{ shown.diff[0].before | trim }} {{ shown.diff[0].after | trim }} {{ shown.diff[0].after_header | basename }}"}}
    - {name: a line, lineinfile: {path: "{{ dir }}/f", line: four}, register: quiet}
    - {name: a line with a diff, lineinfile: {path: "{{ dir }}/f", line: five}, register: shown, diff: true}
    - {name: replace, replace: {path: "{{ dir }}/f", regexp: five, replace: six}, register: replaced}
    - {name: so have edits, debug: {msg: "<{{ quiet.diff[0].after }}> {{ shown.diff[0].after.split() | join(',') }} {{ replaced.diff is defined }}"}}
    - {name: assemble, assemble: {src: "{{ dir }}/parts", dest: "{{ dir }}/whole", remote_src: false}, register: shown, diff: true}
    - {name: assemble has a single diff, debug: {msg: "<{{ shown.diff.before }}> {{ shown.diff.after | trim }}"}}
    - {name: remove a directory, file: {path: "{{ dir }}/old", state: absent}, register: shown, diff: true}
    - name: what it held
      debug: {msg: "{{ (held.directories | sort + ['and'] + held.files) | join(' ') | replace(dir, '') }}"}
      vars: {held: "{{ shown.diff.before.path_content }}"}
    - {name: find to a depth, find: {paths: "{{ dir }}/deep", recurse: true, depth: 2, file_type: any}, register: found}
    - {name: it examines one more level, debug: {msg: "{{ found.matched }} {{ found.examined }}"}}
    - {name: find in an unknown encoding, find: {paths: "{{ dir }}/parts", contains: part, encoding: klingon}, register: found}
    - {name: the directory is skipped, debug: {msg: "{{ found.matched }} {{ found.skipped_paths[dir ~ '/parts'] }}"}}
    - {name: a bad replacement, replace: {path: /dev/null, regexp: a, replace: '\Q'}, register: bad, ignore_errors: true}
    - {name: it is what the error is about, assert: {that: "'escape' in bad.msg"}}
