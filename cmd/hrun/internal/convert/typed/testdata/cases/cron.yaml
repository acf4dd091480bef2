machine: find /etc/cron.d -type f -printf '%p %m\n' -exec cat {} \; ; crontab -l 2>&1; crontab -u app -l 2>&1; true
defaults:
  hour: ""
  when: daily
  wanted: absent
states:
  none: mkdir -p /etc/cron.d; useradd app
  other: |
    mkdir -p /etc/cron.d; useradd app
    printf 'A="1"\n#Ansible: a\n1 1 * * * app old\n' >/etc/cron.d/app
    printf '#Ansible: a\n1 1 * * * old\n' | crontab -u app -
cases:
  tab:
    tasks:
      - cron: {name: a, job: "run\n", minute: 5, hour: "{{ hour }}", user: app}
      - cron: {name: b, job: run, special_time: "{{ when }}", disabled: true}
  file:
    tasks: [cron: {name: a, job: run, user: app, cron_file: app}, cron: {name: A, value: two, env: true, user: app, cron_file: app}]
  absent:
    tasks: [cron: {name: a, state: absent, cron_file: app}, cron: {name: a, job: run, state: "{{ wanted }}", user: app}]
  backup:
    tasks: [cron: {name: a, job: run, backup: true}]
    stays: backs up
