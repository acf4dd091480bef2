# test: uses git
- hosts: all
  gather_facts: false
  vars:
    origin: "{{ dir }}/origin"
    work: "{{ dir }}/work"
  environment:
    GIT_CONFIG_GLOBAL: "{{ dir }}/gitconfig"
  tasks:
    - name: Make a repository
      shell: |
        set -e
        printf '[user]\nname = Test\nemail = test@example.org\n[protocol "file"]\nallow = always\n[init]\ndefaultBranch = main\n' >gitconfig
        git init -q inner && (cd inner && echo inner >file && git add . && git commit -qm inner)
        git init -q origin && cd origin
        echo 1 >file && git add . && git commit -qm one && git tag -am first v1 && git branch old
        git submodule -q add ../inner && git commit -qm two
        git rev-parse v1^{commit} main
      args: {chdir: "{{ dir }}"}
      register: commits
    - name: Only ask the remote
      git: {repo: "{{ origin }}", clone: false, update: false}
      register: asked
    - name: Clone
      git: {repo: "{{ origin }}", dest: "{{ work }}"}
      register: cloned
    - name: Clone again
      git: {repo: "{{ origin }}", dest: "{{ work }}"}
      register: again
    - name: Clone the last commit of a tag
      git: {repo: "{{ origin }}", dest: "{{ dir }}/shallow", version: v1, depth: 1, archive: "{{ dir }}/v1.tar", archive_prefix: v1/}
    - name: Archive again
      git: {repo: "{{ origin }}", dest: "{{ dir }}/shallow", version: v1, depth: 1, archive: "{{ dir }}/v1.tar", archive_prefix: v1/}
    - name: Move the shallow clone to a branch
      git: {repo: "{{ origin }}", dest: "{{ dir }}/shallow", version: main, depth: 1, recursive: false}
    - name: Clone bare
      git: {repo: "{{ origin }}", dest: "{{ dir }}/bare", bare: true}
    - name: Clone bare again
      git: {repo: "{{ origin }}", dest: "{{ dir }}/bare", bare: true}
    - name: Commit upstream, and edit the clone
      shell: echo 3 >file && git commit -qam three && git rev-parse HEAD && git update-ref refs/pull/1 HEAD && echo mine >../work/file
      args: {chdir: "{{ origin }}"}
      register: third
    - name: Update the bare clone
      git: {repo: "{{ origin }}", dest: "{{ dir }}/bare", bare: true}
      register: bare
    - name: Do not update
      git: {repo: "{{ origin }}", dest: "{{ work }}", update: false}
    - name: Keep local changes
      git: {repo: "{{ origin }}", dest: "{{ work }}"}
      register: dirty
      ignore_errors: true
    - name: Discard them
      git: {repo: "{{ origin }}", dest: "{{ work }}", force: true}
      register: forced
    - name: Look at the clones
      shell: cat work/file work/inner/file; git -C work branch --show-current; git -C shallow rev-list --count HEAD; tar tf v1.tar v1/file
      args: {chdir: "{{ dir }}"}
      register: seen
    - name: Go to an abbreviated commit
      git: {repo: "{{ origin }}", dest: "{{ work }}", version: "{{ commits.stdout_lines[0][:10] }}"}
      register: pinned
    - name: Go to a branch at the same commit
      git: {repo: "{{ origin }}", dest: "{{ work }}", version: old}
    - name: Change the address
      git: {repo: "{{ dir }}/bare", dest: "{{ work }}", version: old}
      register: moved
    - name: Fetch another reference
      git: {repo: "{{ origin }}", dest: "{{ dir }}/pull", version: "{{ third.stdout }}", refspec: refs/pull/1, recursive: false, separate_git_dir: "{{ dir }}/pull.git"}
    - name: Stay at that commit
      git: {repo: "{{ origin }}", dest: "{{ dir }}/pull", version: "{{ third.stdout }}", refspec: refs/pull/1, recursive: false, separate_git_dir: "{{ dir }}/pull.git"}
    - name: Move the git directory
      git: {repo: "{{ origin }}", dest: "{{ dir }}/pull", version: "{{ third.stdout }}", recursive: false, separate_git_dir: "{{ dir }}/moved.git"}
      register: relocated
    - name: Demand a signature
      git: {repo: "{{ origin }}", dest: "{{ dir }}/signed", verify_commit: true}
      ignore_errors: true
    - name: Name a missing version
      git: {repo: "{{ origin }}", dest: "{{ dir }}/pull", version: nosuch}
      ignore_errors: true
    - assert:
        that:
          - asked.after == commits.stdout_lines[1]
          - cloned.before is none and cloned.after == asked.after
          - again.before == again.after == asked.after and not again.remote_url_changed
          - "'Local modifications exist' in dirty.msg"
          - forced.before == asked.after and forced.after == third.stdout and bare.after == third.stdout
          - seen.stdout_lines == ['3', 'inner', 'main', '1', 'v1/file']
          - pinned.after == commits.stdout_lines[0] and moved.remote_url_changed
          - relocated.git_dir_now == dir ~ '/moved.git'
