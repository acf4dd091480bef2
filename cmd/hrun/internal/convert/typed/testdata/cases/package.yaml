machine: dpkg-query -W; apt-mark showauto; ls /var/lib/apt/lists; cat /opt/log 2>/dev/null; find /etc/apt -name '*.list' -printf '%p %m\n' -exec cat {} +
defaults:
  packages: [aa, virtual]
  nothing: []
  wanted: latest
  gone: absent
  seconds: 3600
states:
  fresh: touch -d yesterday /var/lib/apt/lists
  plain: echo 'APT::Install-Recommends "false";' >/etc/apt/apt.conf.d/plain; apt-get update
  installed: apt-get update; apt-get -y install aa=1.0 bb
  newer: |
    apt-get update; apt-get -y install aa; apt-mark hold aa
    echo 'DPkg::Post-Invoke {"echo invoked >>/opt/log";};' >/opt/apt.conf
cases:
  present:
    tasks: [{package: {name: "{{ packages }}", state: present}, notify: log}, package: {name: "{{ nothing }}"}]
    states: [fresh, plain, installed]
    handlers: [{name: log, shell: echo handled >>/opt/log}]
  latest:
    tasks: [{apt: {name: "a*,dd", state: "{{ wanted }}", update_cache: true, cache_valid_time: "{{ seconds }}"}, notify: log}]
    states: [fresh, plain, installed]
    handlers: [{name: log, shell: echo handled >>/opt/log}]
  marked:
    tasks: [{apt: {name: dd}, notify: log}]
    handlers: [{name: log, shell: echo handled >>/opt/log}]
    states: [installed]
  lists:
    tasks: [{apt: {cache_valid_time: 600}, notify: log}]
    handlers: [{name: log, shell: echo handled >>/opt/log}]
    states: [fresh, plain]
  absent:
    tasks: [apt: {name: bb, state: absent, purge: true, autoremove: true}, apt: {upgrade: safe}]
    states: [installed]
  source:
    tasks:
      - apt_repository: {repo: "deb [trusted=yes] file:/repo ./", filename: toys}
      - apt_repository: {repo: "deb file:/old ./", state: "{{ gone }}", update_cache: false}
    states: [fresh]
  forced:
    tasks: [{apt: {name: aa=1.0, force: true, allow_unauthenticated: true, update_cache: true}, environment: {APT_CONFIG: /opt/apt.conf}}]
    states: [newer]
  upgrade:
    tasks: [apt: {upgrade: dist}]
    stays: upgrade=dist
  sometimes:
    tasks: [apt: {name: aa, cache_valid_time: "{{ seconds }}"}]
    stays: cache_valid_time
